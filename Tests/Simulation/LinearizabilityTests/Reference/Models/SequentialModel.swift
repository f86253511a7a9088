/// The sequential specification of an object, against which a history is checked.
///
/// A model must be deterministic: state, input and output determine the next state.
protocol SequentialModel: Sendable {
    associatedtype Input: Sendable
    associatedtype Output: Sendable
    /// States are compared and hashed millions of times, so small states make the search faster.
    associatedtype State: Hashable & Sendable
    /// Identifies an independent part of the object, such as a key.
    associatedtype Part: Hashable & Sendable

    var initialState: State { get }

    /// Returns the state after `input` returned `output`, or `nil` if `input` cannot return this in `state`.
    ///
    /// Without an output the outcome is unknown: the operation takes effect as `state` requires, and any result is valid.
    func step(_ state: State, _ input: Input, _ output: Output?) -> State?

    /// Whether the operation with this output leaves every state unchanged, like a read or a failed comparison.
    ///
    /// Recognizing more observations makes the search shorter. Returning `true` for any other operation makes its result wrong.
    func isObservation(_ input: Input, _ output: Output) -> Bool

    /// The part that the operation uses. Parts are checked separately, so an operation must never use two.
    func part(of input: Input) -> Part

    /// Removes open operations of one part that cannot affect the result. Each one could double the length of the search.
    ///
    /// Removing an operation must never change the result. The default implementation removes none.
    func prepare(_ operations: [ClientOperation<Input, Output>]) -> [ClientOperation<Input, Output>]

    func describe(_ input: Input, _ output: Output?) -> String
    /// Describes the state after the operations `placed` have run in this order.
    func describe(_ state: State, after placed: ArraySlice<ClientOperation<Input, Output>>) -> String
    func describe(_ part: Part) -> String
}

extension SequentialModel {
    func prepare(
        _ operations: [ClientOperation<Input, Output>]
    ) -> [ClientOperation<Input, Output>] { operations }

    func describe(_ state: State, after placed: ArraySlice<ClientOperation<Input, Output>>) -> String {
        "\(state)"
    }

    func describe(_ part: Part) -> String { "\(part)" }
}
