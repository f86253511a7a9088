internal import Bytes
internal import Determinism
internal import LinuxSystem
package import Observability
package import ServerConfiguration
internal import YAML

/// A member as a program: `holdfast serve`. `cluster` and `chaos` start it as separate processes.
public enum ServeProgram {
    /// Runs a member with etcd's flags, `HOLDFAST_*` and `ETCD_*` variables or configuration file until it is stopped.
    ///
    /// Returns the exit code of the process: 0 after a requested stop,
    /// 1 after a failed start or another failure, 2 for invalid settings, 74 after a disk failure.
    package static func run(
        arguments: [String], environment: [String: String], as dialect: ServeDialect = .holdfast,
        limits: MemberLimits = MemberLimits()
    ) -> Int32 {
        switch SettingsRequest.read(arguments: arguments, environment: environment) {
        case .usage:
            Terminal.write(ServerSettings.usage(of: dialect), to: .output)
            return 0
        case .version:
            Terminal.write(dialect.version, to: .output)
            return 0
        case .rejected(let error): return reject(error)
        case .request(var request):
            request.dialect = dialect
            do throws(SettingsError) {
                let file = try configurationFile(of: request)
                var (settings, notes) = try request.settings(file)
                settings.serviceManager = ServiceManager(environment, pid: ThisProcess.id)
                if let rejectionReason = FormerDirectory.rejectionReason(for: settings.dataDirectory, of: request, file)
                    ?? Founding.rejectionReason(for: settings, as: dialect)
                {
                    Terminal.write("holdfast: \(rejectionReason)\n", to: .error)
                    return 1
                }
                return serve(settings, notes, limits)
            } catch {
                return reject(error)
            }
        }
    }

    private static func reject(_ error: SettingsError) -> Int32 {
        Terminal.write("holdfast: \(error)\n", to: .error)
        return 2
    }

    package static func configurationFile(of request: SettingsRequest) throws(SettingsError) -> ConfigurationFile? {
        guard let file = request.configurationFile else { return nil }
        let bytes: [UInt8]?
        do throws(SystemError) {
            bytes = try File.contents(of: file.value, bytesMax: YAMLLimits.bytesMax)
        } catch {
            throw SettingsError(file.subject, "\(error)")
        }
        guard let bytes else {
            throw SettingsError(file.subject, "\(file.value) is larger than \(YAMLLimits.bytesMax >> 20) MiB")
        }
        return try ConfigurationFile(bytes, path: file.value)
    }

    private static func serve(_ settings: ServerSettings, _ notes: [SettingsNote], _ limits: MemberLimits) -> Int32 {
        Signal.ignoreBrokenPipe()
        SHA256.prepare()
        let sinks: [LogSink]
        do throws(SystemError) {
            sinks = try settings.logOutputs.map(LogSink.init)
        } catch {
            Terminal.write("holdfast: --log-outputs: \(error)\n", to: .error)
            return 1
        }
        let log = Logger(
            component: "holdfast", level: settings.logLevel, format: settings.logFormat,
            now: { Int64(clamping: Clocks.realtime() / 1_000_000) },
            sink: { line in for sink in sinks { sink.write(line) } })
        for note in notes {
            switch note.severity {
            case .information: log.info("settings", ["note": .text(note.text)])
            case .warning: log.warn("settings", ["note": .text(note.text)])
            }
        }
        var failure: StartError?
        do throws(StartError) {
            try settings.backups?.check()
            if MemberFolder.isFirstStart(in: settings.dataDirectory) { try settings.checkPeerPorts(knownAt: []) }
            failure = serve(settings, log: log, limits: limits)
        } catch {
            failure = error
        }
        if let failure, !settings.logOutputs.contains(.standardError) {
            log.error("stopped by an error", ["error": .text(failure.message)])
        }
        for sink in sinks { sink.flush(milliseconds: 2_000) }
        guard let failure else { return 0 }
        Terminal.write("holdfast: \(failure.message)\n", to: .error)
        return failure.code
    }

    /// Runs a member on the calling thread. Returns nil if it was asked to stop.
    package static func serve(
        _ settings: ServerSettings, log: Logger, limits: MemberLimits = MemberLimits()
    ) -> StartError? {
        do throws(StartError) {
            let member = try MemberProcess(settings: ServiceDiscovery.complete(settings, log), log: log, limits: limits)
            if case .failed(let code, let message) = member.run() { return StartError(message, code: code) }
            log.info("stopped")
            return nil
        } catch {
            return error
        }
    }
}
