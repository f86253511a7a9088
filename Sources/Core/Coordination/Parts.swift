// These modules are parts of this one for all who import it.
@_exported public import NameRules
@_exported public import PartitionRules
@_exported public import Registries
@_exported public import TopicRules
@_exported public import UserRules
