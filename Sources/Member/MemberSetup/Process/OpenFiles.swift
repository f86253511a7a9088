internal import LinuxSystem

/// Divides the limit of open files by the numbers of the descriptors. A member ends if its log cannot open a file.
///
///     0 ── connections of clients ── 3/4 ── also those of peers ── 7/8 ── only what the member opens itself ── limit
package struct OpenFiles {
    let limit: Int

    package var clientsMax: Int { limit / 4 * 3 }
    var peersMax: Int { limit / 8 * 7 }

    /// Raises the limit of the process as far as it may.
    package static func raised() -> OpenFiles {
        OpenFiles(limit: Int(clamping: (try? ThisProcess.raiseDescriptorLimit()) ?? .max))
    }
}
