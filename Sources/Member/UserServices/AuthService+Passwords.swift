internal import Bytes
internal import Coordination
internal import Credentials
internal import EtcdAPI
internal import GRPC
internal import LinuxSystem
internal import MVCC
internal import Protobuf
internal import Reactor
internal import Replica
internal import ServerConfiguration
internal import ServiceCore

/// From a password to a token or a hash:
///
///     call ─► linearizable read ─► queue ─► thread: bcrypt ─► log entry ─► response
///                     ▲                                           │
///                     └───── user changed meanwhile: retry ◄──────┘
///
/// Only the member that receives the call has the password. It is never written to a log.
extension AuthService {
    func authenticate(_ request: AuthenticateRequest, _ call: Call) throws(RequestError) {
        guard failures.mayTry(call.peer.origin, now: member.loop.now) else {
            throw LoginFailures.rejection
        }
        guard request.name.utf8.count <= AuthLimits.nameBytesMax else {
            throw RequestError(EtcdError.authenticationFailed)
        }
        readAndQueue(PasswordTask(.login(UserName(request.name), attempts: 0), password: request.password), call)
    }

    /// Makes a linearizable read first, so that a user that was just added is known.
    func readAndQueue(_ task: PasswordTask, _ call: Call) {
        member.read(call) { [unowned self] () throws(RequestError) in try queue(task, call) }
    }

    /// Queues a task for the password thread, with the user's hash in the present state.
    private func queue(_ task: PasswordTask, _ call: Call) throws(RequestError) {
        let work = try work(for: task, call)
        let job = PasswordQueue.Job(
            id: call.requestID, session: call.connectionNumber, task: task, work: work)
        if let rejection = passwords.append(job) { throw rejection }
        passwordCalls[job.id] = call
        workOnPasswords()
    }

    private func work(
        for task: PasswordTask, _ call: Call
    ) throws(RequestError) -> PasswordWork {
        let cost = BcryptCost(member.settings.bcryptCost) ?? .standard
        guard case .login(let name, _) = task.goal else {
            // Only root may use the processor time of this member for hashes.
            try member.requireRoot(call)
            if case .changePassword(let name) = task.goal { try requirePassword(of: name) }
            // A field that is left out or misspelt arrives as an empty one.
            guard !task.password.bytes.isEmpty else {
                throw RequestError(
                    .invalidArgument,
                    "holdfast: the password is empty, so the name alone would log in: give a password, or add a user for certificates with --no-password (options.no_password)"
                )
            }
            guard Self.fitsIntoHash(task.password) else {
                throw RequestError(
                    .invalidArgument,
                    "holdfast: a password can have at most \(BcryptHash.passwordBytesMax) bytes, because bcrypt ignores the rest: choose a shorter one"
                )
            }
            return .hash(salt: SystemRandom.bytes(BcryptHash.saltBytes), cost)
        }
        let auth = member.node.state.auth
        guard auth.isEnabled else { throw member.loginError(.authNotEnabled, call) }
        guard let user = auth[name] else { return .check(nil, else: cost, at: auth.revision) }
        switch user.credential {
        case .noPassword: throw RequestError.passwordForNoPasswordUser
        case .unsetPassword:
            throw RequestError(
                .failedPrecondition, "holdfast: this user has no password yet; set one with: holdfast user passwd")
        case .password(let hash): return .check(BcryptHash(text: hash), else: cost, at: auth.revision)
        }
    }

    private static func fitsIntoHash(_ password: Secret) -> Bool {
        return password.bytes.count <= BcryptHash.passwordBytesMax
    }

    func requirePassword(of name: UserName) throws(RequestError) {
        guard case .noPassword? = member.node.state.auth[name]?.credential else { return }
        throw RequestError(
            .failedPrecondition, "holdfast: this user was added without a password: delete it, and add it with one")
    }

    private func workOnPasswords() {
        guard let job = passwords.begin() else { return }
        if passwordThread == nil {
            // Clients wait for this work. At low priority it would outlast their timeouts on a busy machine.
            passwordThread = try? WorkerThread(name: "passwords", for: member.loop)
        }
        guard let thread = passwordThread else {
            if let job = passwords.finish() {
                reject(job, RequestError(.unavailable, "holdfast: cannot start the thread that checks passwords"))
            }
            return
        }
        let (work, password) = (job.work, job.task.password)
        thread.submit({ work.perform(password) }, then: { [unowned self] in completePassword($0) })
    }

    private func completePassword(_ result: PasswordResult) {
        if let job = passwords.finish() { conclude(job, result) }
        workOnPasswords()
    }

    private func reject(_ job: PasswordQueue.Job, _ rejection: RequestError) {
        passwordCalls.removeValue(forKey: job.id)?.fail(rejection)
    }

    private func conclude(_ job: PasswordQueue.Job, _ result: PasswordResult) {
        guard let call = passwordCalls.removeValue(forKey: job.id) else { return }
        do throws(RequestError) {
            switch (job.task.goal, result) {
            case (.addUser(let name), .hashed(let hash)): try write(.addUser(name, .password(hash: hash)), call)
            case (.changePassword(let name), .hashed(let hash)): try write(.changePassword(name, hash: hash), call)
            case (.login(let name, _), .checked(true, let revision)):
                try member.whileFencesHold(call, as: name) { [unowned self] () throws(RequestError) in
                    try requestToken(job.task, for: name, at: revision, call)
                }
            case (.login(let name, _), .checked(false, let revision)):
                let auth = member.node.state.auth
                guard auth[name] == nil || auth.isCurrent(Principal(name, at: revision)) else {
                    return checkAgain(job.task, call)
                }
                failures.note(call.peer.origin, now: member.loop.now)
                throw member.loginError(.authenticationFailed, call)
            case (.login, .hashed), (.addUser, .checked), (.changePassword, .checked):
                throw member.unexpected("a password was hashed instead of checked, or the reverse")
            }
        } catch {
            call.fail(error)
        }
    }

    /// Checks the fencing tokens again before the write: a lock may have been lost while the password was hashed.
    func write(_ command: AuthCommand, _ call: Call) throws(RequestError) {
        try member.whileFencesHold(call) { [unowned member] () throws(RequestError) in
            try member.write(.auth(command), call)
        }
    }

    /// The user has changed since the password was checked, so it is checked again.
    private func checkAgain(_ task: PasswordTask, _ call: Call) {
        guard case .login(let name, let attempts) = task.goal, attempts < PasswordTask.attemptsMax else {
            return call.fail(RequestError(EtcdError.authOldRevision))
        }
        readAndQueue(PasswordTask(.login(name, attempts: attempts + 1), password: task.password), call)
    }

    // MARK: Tokens

    private func requestToken(
        _ task: PasswordTask, for name: UserName, at revision: AuthRevision, _ call: Call
    ) throws(RequestError) {
        var letters: [UInt8] = []
        var new: AuthCommand.NewToken?
        if case .simple(let lifetime) = tokens {
            while letters.count < CallToken.letterCount {
                letters = CallToken.letters(from: SystemRandom.bytes(4 * CallToken.letterCount))
            }
            let nanoseconds = UInt64(clamping: lifetime.components.seconds) * 1_000_000_000
            new = AuthCommand.NewToken(digest: CallToken.digest(of: letters), lifetime: nanoseconds)
        }
        // If the user changes before the entry is applied, the password is checked again.
        let credential = member.node.state.auth[name]?.credential.tag ?? 0
        let command = Command.auth(.authenticate(name, checkedAt: revision, new))
        let completion = { [unowned self] (outcome: Outcome) throws(RequestError) in
            guard case .auth(let result) = try outcome.success() else {
                throw member.unexpected("a login has the result of another command")
            }
            switch result {
            case .authenticated(let revision, let index):
                guard let token = tokenText(task, letters, at: revision, index: index, credential: credential) else {
                    // As in etcd, whose error has no status code.
                    throw RequestError(.unknown, "auth: token signing attempted with verify-only key")
                }
                let text = String(decoding: token, as: UTF8.self)
                call.respond(AuthenticateResponse(header: member.header(outcome.revision), token: text).encoded())
            case .checkAgain: checkAgain(task, call)
            case .done: throw member.unexpected("a login has the result of another command")
            }
        }
        try member.propose(command, call, .write(completion))
    }

    /// Nil if this member cannot create tokens.
    private func tokenText(
        _ task: PasswordTask, _ letters: [UInt8], at revision: AuthRevision, index: UInt64, credential: UInt64
    )
        -> [UInt8]?
    {
        if case .simple = tokens { return CallToken.text(letters, index: index) }
        guard case .login(let name, _) = task.goal else { return nil }
        return tokens.signedToken(
            of: name.text, at: revision.number, credential: credential, now: Clocks.realtime() / 1_000_000_000)
    }
}
