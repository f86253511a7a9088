// These modules are parts of this one for all who import it.
@_exported public import BenchCommands
@_exported public import CommandCore
@_exported public import KeyCommands
@_exported public import LockCommands
@_exported public import NameCommands
@_exported public import OperatorCommands
@_exported public import PartitionCommands
@_exported public import TopicCommands
@_exported public import UserCommands
