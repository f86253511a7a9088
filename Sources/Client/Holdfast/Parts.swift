// These modules are parts of this one for all who import it.
@_exported public import ClientEngine
