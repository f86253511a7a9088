// These modules are parts of this one for all who import it.
@_exported public import MemberDisk
@_exported public import MemberSetup
