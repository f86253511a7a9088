@_exported public import CoreMessages
