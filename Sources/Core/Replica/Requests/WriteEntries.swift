internal import Bytes
internal import Coordination
internal import Raft

/// Makes the log entries for the writes that a member hands over together. Adjacent writes of clients become one ``Coordination/CommandBatch``.
///
/// An entry has the sequence number of its first write, and the others have the next ones.
enum WriteEntries {
    /// Larger batches would save nothing more, and delay the responses to their first writes.
    static let batchBytesMax = 128 << 10

    /// - Parameter bytesMax: the longest payload with several commands; 0 for an entry per command.
    static func make(_ commands: [ArraySlice<UInt8>], from first: ProposalHeader, bytesMax: Int) -> [Proposal] {
        var (entries, header, start) = ([Proposal](), first, 0)
        while start < commands.count {
            var (end, bytes) = (start, ProposalHeader.byteCount + CommandBatch.headerBytes)
            while end < commands.count, end - start < CommandBatch.commandsMax,
                bytes + CommandBatch.overheadBytes + commands[end].count <= bytesMax,
                commands.count > 1, CommandBatch.mayContain(commands[end])
            {
                bytes += CommandBatch.overheadBytes + commands[end].count
                end += 1
            }
            end = max(end, start + 1)
            let payload =
                end - start == 1
                ? header.payload(with: commands[start])
                : [UInt8](atMost: bytes) { writer in
                    header.write(to: &writer)
                    writer.beginBatch()
                    for place in start..<end {
                        writer.writeVarint(UInt64(commands[place].count))
                        commands[place].withUnsafeBytes { writer.write($0) }
                    }
                }
            entries.append(Proposal(id: ProposalID(header.sequence), payload: payload))
            header.sequence += UInt64(end - start)
            start = end
        }
        return entries
    }
}
