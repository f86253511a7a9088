/// Test certificates, valid until 2120. Their private keys are public, so they are not secure.
public enum TestCertificate: String, CaseIterable, Sendable {
    /// The CA that signed ``member``, ``elsewhere`` and ``ann``.
    case authority
    /// A member on this machine: `localhost`, 127.0.0.1 and ::1.
    case member
    /// A member on another host: `elsewhere.example`.
    case elsewhere
    /// A client with the common name ann.
    case ann
    /// A client with the common name ann, signed by the untrusted CA ``stranger``.
    case mallory
    /// An untrusted CA.
    case stranger

    /// A revocation list of ``authority`` in PEM. It names ``ann``.
    public static let revocations = """
        -----BEGIN X509 CRL-----
        MIHOMHYCAQEwCgYIKoZIzj0EAwIwGTEXMBUGA1UEAwwOSG9sZGZhc3QgdGVzdHMX
        DTIwMDEwMTAwMDAwMFoXDTIxMDEwMTAwMDAwMFowHDAaAgkAiPWhyskz8H8XDTIw
        MDEwMTAwMDAwMFqgDjAMMAoGA1UdFAQDAgEBMAoGCCqGSM49BAMCA0gAMEUCIQDx
        OJcb0ZriAUX+HJxTff4t1UV+hAYimLsbyU+xrR+b+wIge7DnCQ9cmqD1nfx4qUaR
        /uYjab+4ws6LBhaHCgY+oQ0=
        -----END X509 CRL-----

        """

    /// The certificate in PEM.
    public var text: String {
        switch self {
        case .authority:
            """
            -----BEGIN CERTIFICATE-----
            MIIBbDCCAROgAwIBAgIJAN1829t19O4RMAoGCCqGSM49BAMCMBkxFzAVBgNVBAMM
            DkhvbGRmYXN0IHRlc3RzMCAXDTIwMDEwMTAwMDAwMFoYDzIxMjAwMTAxMDAwMDAw
            WjAZMRcwFQYDVQQDDA5Ib2xkZmFzdCB0ZXN0czBZMBMGByqGSM49AgEGCCqGSM49
            AwEHA0IABNTmvAFYn1eEcyGMZEilaojiBnI5nUP9fTRkE6iZFBsdpE2Qv+chFHZ3
            goKz11/LD7HEz9QwMjWSMGY5cBP5ohyjQjBAMA8GA1UdEwEB/wQFMAMBAf8wDgYD
            VR0PAQH/BAQDAgEGMB0GA1UdDgQWBBQMbMPALGs4GboLnpN51YUpuxND+jAKBggq
            hkjOPQQDAgNHADBEAiB0XXaTO26v8a8to+12mEwW38J4dt50og4aj7MgIooHhQIg
            IcsY6LyjIvo4HfLMkNIBd8AVLxdKXEXwCihReIbZ9i8=
            -----END CERTIFICATE-----

            """
        case .member:
            """
            -----BEGIN CERTIFICATE-----
            MIIBvjCCAWSgAwIBAgIIXOrsegO40wgwCgYIKoZIzj0EAwIwGTEXMBUGA1UEAwwO
            SG9sZGZhc3QgdGVzdHMwIBcNMjAwMTAxMDAwMDAwWhgPMjEyMDAxMDEwMDAwMDBa
            MBExDzANBgNVBAMMBm1lbWJlcjBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABAZm
            jEZQ8t/WOIxiG+SReSjS1d0QhP/IsOJOx9qBkolrTc+KP3nW4lnRswWiHYn205pm
            EDk9r2wqqX54x7ZzJhajgZswgZgwCQYDVR0TBAIwADAdBgNVHSUEFjAUBggrBgEF
            BQcDAQYIKwYBBQUHAwIwLAYDVR0RBCUwI4IJbG9jYWxob3N0hwR/AAABhxAAAAAA
            AAAAAAAAAAAAAAABMB0GA1UdDgQWBBSJ1XHNEGWYVX7Fco9YLs4R6nc7XjAfBgNV
            HSMEGDAWgBQMbMPALGs4GboLnpN51YUpuxND+jAKBggqhkjOPQQDAgNIADBFAiBd
            c2SqF5FwBN1OFXzEdCHQuOzGlVNnmREsvZcJm5CYPQIhAIGBxuUnY0iZdq+5ES3S
            h+CY8r0a1jfV8gm/WJvLiKcn
            -----END CERTIFICATE-----

            """
        case .elsewhere:
            """
            -----BEGIN CERTIFICATE-----
            MIIBsTCCAVegAwIBAgIIcdqciXROszgwCgYIKoZIzj0EAwIwGTEXMBUGA1UEAwwO
            SG9sZGZhc3QgdGVzdHMwIBcNMjAwMTAxMDAwMDAwWhgPMjEyMDAxMDEwMDAwMDBa
            MBQxEjAQBgNVBAMMCWVsc2V3aGVyZTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IA
            BJ42qttT06DADOQXJsPHnLAXoixe4tKBZmRv1P1NdGZc4Vh91yFfMTZX7eEO1TTv
            koMQT9ib1irQWNVWGhJWnQCjgYswgYgwCQYDVR0TBAIwADAdBgNVHSUEFjAUBggr
            BgEFBQcDAQYIKwYBBQUHAwIwHAYDVR0RBBUwE4IRZWxzZXdoZXJlLmV4YW1wbGUw
            HQYDVR0OBBYEFBlqYsRgiRc6eMEtGh1BtM4Yjv6oMB8GA1UdIwQYMBaAFAxsw8As
            azgZuguek3nVhSm7E0P6MAoGCCqGSM49BAMCA0gAMEUCID3LImr7wZbiAKmDsZTP
            zyM1t/0aVZ/1YWM1MYAjf+iOAiEAkwvI6pQhDPB5/se3Xj5qETMZzqHMURWx6/jU
            oSjGTDI=
            -----END CERTIFICATE-----

            """
        case .ann:
            """
            -----BEGIN CERTIFICATE-----
            MIIBgjCCASigAwIBAgIJAIj1ocrJM/B/MAoGCCqGSM49BAMCMBkxFzAVBgNVBAMM
            DkhvbGRmYXN0IHRlc3RzMCAXDTIwMDEwMTAwMDAwMFoYDzIxMjAwMTAxMDAwMDAw
            WjAOMQwwCgYDVQQDDANhbm4wWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAAQjDoPU
            h9dVO8HEwU/cu3mDdLdsipTCg4pI39en0tHPeeryVkGe9fJ+tk1zrI2LeDG+3BSl
            c2FrSOD5JPzUbAj1o2IwYDAJBgNVHRMEAjAAMBMGA1UdJQQMMAoGCCsGAQUFBwMC
            MB0GA1UdDgQWBBRO1ImV1JF1/rBbVPvvy1SZL8QljjAfBgNVHSMEGDAWgBQMbMPA
            LGs4GboLnpN51YUpuxND+jAKBggqhkjOPQQDAgNIADBFAiAR8N+VzQNwC35f3oWh
            n1MxiBMo6BYfMp0MGX9ZwBd31QIhAK3M9p4dK5Wg+jxDwOeczFF1V7WMy6hntjXe
            CAV1zcEv
            -----END CERTIFICATE-----

            """
        case .mallory:
            """
            -----BEGIN CERTIFICATE-----
            MIIBgDCCASegAwIBAgIJAJKVoHnkzTV+MAoGCCqGSM49BAMCMBgxFjAUBgNVBAMM
            DVNvbWVib2R5IGVsc2UwIBcNMjAwMTAxMDAwMDAwWhgPMjEyMDAxMDEwMDAwMDBa
            MA4xDDAKBgNVBAMMA2FubjBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABFDbuxr1
            L8qBkAeeKM+Rvu0vXtqmazp1AsDj6+h3YoqvIQ76V51ovxcZPkTD+vcwXdApFzDu
            JNT0L4Nyr3Ba+VGjYjBgMAkGA1UdEwQCMAAwEwYDVR0lBAwwCgYIKwYBBQUHAwIw
            HQYDVR0OBBYEFP4Zd2sLx4FHn4x7eAAn6fIFMij7MB8GA1UdIwQYMBaAFDu8oxKE
            VJ0ILU0THABg9IXLf6hPMAoGCCqGSM49BAMCA0cAMEQCIB0GAFMGhjgvj8lleZkh
            fg9tsXMbMI0A1qK7fPc6yYREAiBQJPlN3xMOskmQYDQdUgOMxziJ68yaJCFVopMW
            GHIQCQ==
            -----END CERTIFICATE-----

            """
        case .stranger:
            """
            -----BEGIN CERTIFICATE-----
            MIIBajCCARCgAwIBAgIIEI29NQ7f7EMwCgYIKoZIzj0EAwIwGDEWMBQGA1UEAwwN
            U29tZWJvZHkgZWxzZTAgFw0yMDAxMDEwMDAwMDBaGA8yMTIwMDEwMTAwMDAwMFow
            GDEWMBQGA1UEAwwNU29tZWJvZHkgZWxzZTBZMBMGByqGSM49AgEGCCqGSM49AwEH
            A0IABDwO++g5giOSgDppDjsxJnl3HMkvO85VfFJinhWj1iMuh/M5ohQpluyVmy3G
            0D53YtE8zcAx3qPkkrTrOVQ4elOjQjBAMA8GA1UdEwEB/wQFMAMBAf8wDgYDVR0P
            AQH/BAQDAgEGMB0GA1UdDgQWBBQ7vKMShFSdCC1NExwAYPSFy3+oTzAKBggqhkjO
            PQQDAgNIADBFAiAJL5iroupJN25al3maQrj/iYUCgFdJtBT33pKaqFQ3JAIhALcT
            qWA9cP+Q/jiW4zL37srW1WHfFeTW2QaiJavN3Wkm
            -----END CERTIFICATE-----

            """
        }
    }

    /// The private key in PEM.
    public var keyText: String {
        switch self {
        case .authority:
            """
            -----BEGIN PRIVATE KEY-----
            MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQggPHOJZyUozsaBlCb
            aTyUNzOk90OAqPIolE5oxwKRbgahRANCAATU5rwBWJ9XhHMhjGRIpWqI4gZyOZ1D
            /X00ZBOomRQbHaRNkL/nIRR2d4KCs9dfyw+xxM/UMDI1kjBmOXAT+aIc
            -----END PRIVATE KEY-----

            """
        case .member:
            """
            -----BEGIN PRIVATE KEY-----
            MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQguu2tR5eqtBBtZzBq
            OXlSFDhZdy0BjEdPoAR7yG/g8pGhRANCAAQGZoxGUPLf1jiMYhvkkXko0tXdEIT/
            yLDiTsfagZKJa03Pij951uJZ0bMFoh2J9tOaZhA5Pa9sKql+eMe2cyYW
            -----END PRIVATE KEY-----

            """
        case .elsewhere:
            """
            -----BEGIN PRIVATE KEY-----
            MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgPwKcbPXCfuodZ+ae
            f1gUPB48jzSEIb8Q/fcTVPLdKLmhRANCAASeNqrbU9OgwAzkFybDx5ywF6IsXuLS
            gWZkb9T9TXRmXOFYfdchXzE2V+3hDtU075KDEE/Ym9Yq0FjVVhoSVp0A
            -----END PRIVATE KEY-----

            """
        case .ann:
            """
            -----BEGIN PRIVATE KEY-----
            MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgx1DdnUf+4uJ85D2r
            Lhq/+04g6RS/ad1NC2Z/wZRvPcWhRANCAAQjDoPUh9dVO8HEwU/cu3mDdLdsipTC
            g4pI39en0tHPeeryVkGe9fJ+tk1zrI2LeDG+3BSlc2FrSOD5JPzUbAj1
            -----END PRIVATE KEY-----

            """
        case .mallory:
            """
            -----BEGIN PRIVATE KEY-----
            MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgdO3UHgsFTlqP5qre
            4oWWrOAZ9C6w2zq4Udf00Gw4h8ehRANCAARQ27sa9S/KgZAHnijPkb7tL17apms6
            dQLA4+vod2KKryEO+ledaL8XGT5Ew/r3MF3QKRcw7iTU9C+Dcq9wWvlR
            -----END PRIVATE KEY-----

            """
        case .stranger:
            """
            -----BEGIN PRIVATE KEY-----
            MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgdmJK6A65vTOkpSqd
            av18Y2T7aSNETl3SpdxyQQ/5mPehRANCAAQ8DvvoOYIjkoA6aQ47MSZ5dxzJLzvO
            VXxSYp4Vo9YjLofzOaIUKZbslZstxtA+d2LRPM3AMd6j5JK06zlUOHpT
            -----END PRIVATE KEY-----

            """
        }
    }
}
