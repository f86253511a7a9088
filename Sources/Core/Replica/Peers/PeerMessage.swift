internal import Bytes
public import Raft

/// A message between two members.
public enum PeerMessage: Sendable, Equatable {
    case raft(Message)
    case forward(Forward)
    case forwardRejection(ForwardError)
    case operation(ForwardedOperation)
    case operationRejection(OperationError)
    case registration(MemberRegistration)
    case registrationReply(RegistrationReply)
    case checkpointReport(CheckpointReport)
    case knownState(KnownStateReport)
    case repairRequest(RepairRequest)
    case repairReply(RepairReply)
    /// Sent only to peers that support it. Others would log a warning each time.
    case health(HealthReport)

    /// The first byte of the encoded message.
    private enum Tag: UInt8 {
        case raft = 1
        case forward = 2
        case forwardRejection = 3
        case operation = 4
        case operationRejection = 5
        case registration = 6
        case registrationReply = 7
        case checkpointReport = 8
        case knownState = 9
        case health = 10
        case repairRequest = 16
        case repairReply = 17
    }

    public func encode(into bytes: inout [UInt8]) {
        switch self {
        case .raft(let message):
            bytes.append(Tag.raft.rawValue)
            message.encode(into: &bytes)
        case .forward(let forward):
            bytes.append(Tag.forward.rawValue)
            forward.encode(into: &bytes)
        case .forwardRejection(let rejection):
            bytes.append(Tag.forwardRejection.rawValue)
            rejection.encode(into: &bytes)
        case .operation(let operation):
            bytes.append(Tag.operation.rawValue)
            operation.encode(into: &bytes)
        case .operationRejection(let rejection):
            bytes.append(Tag.operationRejection.rawValue)
            rejection.encode(into: &bytes)
        case .registration(let registration):
            bytes.append(Tag.registration.rawValue)
            registration.encode(into: &bytes)
        case .registrationReply(let reply):
            bytes.append(Tag.registrationReply.rawValue)
            reply.encode(into: &bytes)
        case .checkpointReport(let report):
            bytes.append(Tag.checkpointReport.rawValue)
            report.encode(into: &bytes)
        case .knownState(let report):
            bytes.append(Tag.knownState.rawValue)
            report.encode(into: &bytes)
        case .health(let report):
            bytes.append(Tag.health.rawValue)
            report.encode(into: &bytes)
        case .repairRequest(let request):
            bytes.append(Tag.repairRequest.rawValue)
            request.encode(into: &bytes)
        case .repairReply(let reply):
            bytes.append(Tag.repairReply.rawValue)
            reply.encode(into: &bytes)
        }
    }

    /// Returns nil unless the bytes are exactly one message. Others come from a newer release or are corrupt.
    public init?(decoding bytes: UnsafeRawBufferPointer) {
        var cursor = ByteCursor(bytes)
        guard let byte = cursor.readBigEndian(UInt8.self), let tag = Tag(rawValue: byte) else { return nil }
        switch tag {
        case .raft:
            guard let message = Message(decoding: cursor.rest) else { return nil }
            self = .raft(message)
        case .forward:
            guard let forward = Forward(decoding: &cursor), cursor.isAtEnd else { return nil }
            self = .forward(forward)
        case .forwardRejection:
            guard let rejection = ForwardError(decoding: &cursor), cursor.isAtEnd else { return nil }
            self = .forwardRejection(rejection)
        case .operation:
            guard let operation = ForwardedOperation(decoding: &cursor), cursor.isAtEnd else { return nil }
            self = .operation(operation)
        case .operationRejection:
            guard let rejection = OperationError(decoding: &cursor), cursor.isAtEnd else { return nil }
            self = .operationRejection(rejection)
        case .registration:
            guard let registration = MemberRegistration(decoding: &cursor), cursor.isAtEnd else { return nil }
            self = .registration(registration)
        case .registrationReply:
            guard let reply = RegistrationReply(decoding: &cursor), cursor.isAtEnd else { return nil }
            self = .registrationReply(reply)
        case .checkpointReport:
            guard let report = CheckpointReport(decoding: &cursor), cursor.isAtEnd else { return nil }
            self = .checkpointReport(report)
        case .knownState:
            guard let report = KnownStateReport(decoding: &cursor), cursor.isAtEnd else { return nil }
            self = .knownState(report)
        case .health:
            guard let report = HealthReport(decoding: &cursor), cursor.isAtEnd else { return nil }
            self = .health(report)
        case .repairRequest:
            guard let request = RepairRequest(decoding: &cursor), cursor.isAtEnd else { return nil }
            self = .repairRequest(request)
        case .repairReply:
            guard let reply = RepairReply(decoding: &cursor), cursor.isAtEnd else { return nil }
            self = .repairReply(reply)
        }
    }
}

/// A message and its recipient.
public struct PeerEnvelope: Sendable, Equatable {
    public var to: MemberID
    public var message: PeerMessage

    public init(to: MemberID, message: PeerMessage) {
        self.to = to
        self.message = message
    }
}
