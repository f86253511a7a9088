@_exported public import EtcdCoreAPI
