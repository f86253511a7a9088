import Coordination
import EtcdAPI
import GRPC
import HoldfastAPI
import JSONAPI
import ManualTestKit
import Testing

@testable import CommandCore
@testable import ClientCommands
@testable import Services

/// The tables of `errors.md` are generated from the types of errors. A new class or name does not compile until it is explained here.
@Suite struct ErrorsPageTests {
    @Test func `the reference has every class, name and exit code`() throws {
        let classes = ErrorClass.allCases.map { ["`\($0.rawValue)`", meaning(of: $0)] }
        let names = RegistryError.Code.allCases.sorted { $0.name < $1.name }.map { code in
            ["`\(code.name)`", status(RequestError(RegistryError(code, "")).code), meaning(of: code)]
        }
        let etcd = try EtcdError.allCases.map { error -> [String] in
            let code = try #require(StatusCode(rawValue: Int(error.code.rawValue)))
            return ["`\(error.message)`", status(code), "`\(ErrorClass(error).rawValue)`"]
        }
        try GeneratedFile("Sources/Manual/reference/errors.md").expect(blocks: [
            "classes": Markdown.table(["Class", "Meaning, and what to do"], classes),
            "names": Markdown.table(["Name", "gRPC and HTTP status", "Meaning"], names),
            "etcd": Markdown.table(["Text", "gRPC and HTTP status", "Class"], etcd),
            "exit codes": Markdown.table(["Code", "Meaning"], HelpTopic.exitCodes.map { [$0, $1] }),
        ])
    }

    /// Such as `NOT_FOUND`, 404.
    private func status(_ code: StatusCode) -> String {
        let name = String(describing: code).map { $0.isUppercase ? "_\($0)" : $0.uppercased() }.joined()
        return "`\(name)`, \(JSONAPIError(code: code.rawValue, message: "").httpStatus)"
    }

    private func meaning(of errorClass: ErrorClass) -> String {
        switch errorClass {
        case .retry: "Send the request again, to another member if you have one."
        case .memberUnable: "This member cannot serve requests now, for example because it has no leader."
        case .memberSlow: "This member is slow, and has declined the request so that another can take it."
        case .logIn: "The auth token is missing or no longer valid. Log in first."
        case .wait:
            "A limit is reached that passes by itself, or that an operator lifts. Retry for as long as the work can wait."
        case .diskFull: "A disk is full."
        case .noSpace: "The store is full: the alarm NOSPACE."
        case .corrupt: "The alarm CORRUPT is active."
        case .noMemory: "The member has too little memory now. A smaller read may succeed at once."
        case .quota: "The quota of a prefix or a user is used up."
        case .writeRate: "The quota for writes per second is reached."
        case .split: "The request has too many parts, or it or its response is too large. Send or read less at once."
        case .tooLarge: "The request has too many bytes."
        case .giveUp:
            "A retry gets the same error, unless the data or the settings change. Report the error, or decide by its name."
        case .featureLevel:
            "The cluster's feature level is too low, or the member does not know the method. Upgrade first."
        case .otherHistory: "The cluster's data does not continue what the client has read."
        case .restored: "A restore or a takeover may have lost some of what the client has read."
        case .otherCluster: "The member belongs to another cluster than the one that the client has used."
        }
    }

    private func meaning(of code: RegistryError.Code) -> String {
        switch code {
        case .operationMismatch: "The request ID was used for a different request. This one was not applied."
        case .operationForgotten: "The result for the request ID is no longer stored, so the outcome is unknown."
        case .operationAbandoned: "Operations/Outcome has reported this request ID as not applied. Use a new one."
        case .staleToken: "The fencing token is no longer valid: another client may hold the lock, name or partition."
        case .limit: "A [limit](limits.md) or a quota is reached. The message names it."
        case .notFound: "The topic, name, group or other named thing does not exist."
        case .taken:
            "Another client holds the lock or owns the name. For Unique/Change, the trailer `holdfast-taken` lists the changes concerned, counted from 1."
        case .notOwner: "The name, partition or topic belongs to another owner."
        case .expired: "The lease or the reservation has ended."
        case .policyRejected: "The rules of the namespace do not allow this name."
        case .quarantined: "The name is in quarantine, or blocked."
        case .stalePlan: "The plan of the partition group has changed. Read it again."
        case .exists: "The request conflicts with something that exists, such as a namespace with other rules."
        case .offsetGone: "The message was deleted. The error has the oldest offset that is kept."
        case .stalePolicy: "The rules of the namespace have changed. Read them again, and retry."
        case .busy: "The request cannot be executed at the moment, for example during a change of rules. Retry."
        }
    }
}
