import Testing
import TimeTestKit

/// Commands that use a whole server, one test at a time: on a busy machine, many concurrent servers would cause timeouts.
@Suite(.serialized, .ownThread, .ownTime(.seconds(600))) enum ServedCommands {}
