// These modules are parts of this one for all who import it.
@_exported public import LockServices
@_exported public import NameServices
@_exported public import OperatorServices
@_exported public import PartitionServices
@_exported public import ServiceCore
@_exported public import TopicServices
@_exported public import UserServices
