extension HTTP1Connection {
    /// Parses the received bytes, up to the end of one request.
    mutating func advance(now: UInt64) -> Step {
        var step = Step()
        do throws(HTTP1Error) {
            while try advanceOnce(&step, now: now) {}
        } catch {
            var rejected = reject(error)
            rejected.write = step.write + rejected.write
            return rejected
        }
        input.removeFirst(offset)
        scanned -= offset
        offset = 0
        // An idle connection should not keep the memory that a large request needed.
        if isResponding, input.isEmpty, input.capacity > 4_096 { input = [] }
        if isResponding, input.count > limits.pipelinedBytesMax { stopReading() }
        return step
    }

    /// Parses these bytes up to the end of the header fields, for a request that will not be returned.
    mutating func readFields(in bytes: UnsafeRawBufferPointer) {
        guard !hasAllFields else { return }
        input.append(contentsOf: bytes)
        var ignored = Step()
        while !hasAllFields, (try? advanceOnce(&ignored, now: since)) == true {}
    }

    /// Parses one line or a part of the body. Returns false if more bytes are needed, or if the request is complete.
    private mutating func advanceOnce(_ step: inout Step, now: UInt64) throws(HTTP1Error) -> Bool {
        switch phase {
        case .requestLine:
            let rejection = HTTP1Error(414, "the request line is longer than \(limits.requestLineBytesMax) bytes")
            guard let line = try takeLine(bytesMax: limits.requestLineBytesMax, else: rejection) else { return false }
            try begin(input[line])
            return true
        case .fields, .trailers:
            let rejection = HTTP1Error(431, "the header fields are longer than \(limits.headerBytesMax) bytes")
            guard let line = try takeLine(bytesMax: limits.headerBytesMax - headerBytes, else: rejection) else {
                return false
            }
            if line.isEmpty { return try finishFields(&step, now: now) }
            try addField(input[line])
            return true
        case .fixedBody(let remaining):
            let taken = takeBody(atMost: remaining)
            if taken == remaining { return complete(&step, now: now) }
            phase = .fixedBody(remaining: remaining - taken)
            return false
        case .chunkSize:
            let rejection = HTTP1Error.malformed("a chunk's size line is too long")
            guard let line = try takeLine(bytesMax: limits.chunkLineBytesMax, else: rejection) else { return false }
            try beginChunk(input[line])
            return true
        case .chunkData(let remaining):
            let taken = takeBody(atMost: remaining)
            phase = taken == remaining ? .chunkEnd : .chunkData(remaining: remaining - taken)
            return taken == remaining
        case .chunkEnd:
            let rejection = HTTP1Error.malformed("a chunk is longer than its declared size")
            guard try takeLine(bytesMax: 0, else: rejection) != nil else { return false }
            phase = .chunkSize
            return true
        case .responding, .streaming, .upgraded, .closed:
            return false
        }
    }

    private mutating func begin(_ line: ArraySlice<UInt8>) throws(HTTP1Error) {
        // One empty line is accepted: old clients sent it after a body (RFC 9112 §2.2).
        if line.isEmpty, !skippedEmptyLine {
            skippedEmptyLine = true
            return
        }
        let start = try HTTP1Grammar.readRequestLine(line)
        draft = HTTP1Request(
            method: start.method, path: start.path, query: start.query, minorVersion: start.minorVersion)
        skippedEmptyLine = false
        headerBytes = 0
        fieldCount = 0
        chunkOverheadBytes = 0
        phase = .fields
    }

    private mutating func addField(_ line: ArraySlice<UInt8>) throws(HTTP1Error) {
        guard fieldCount < limits.fieldsMax else {
            throw HTTP1Error(431, "more than \(limits.fieldsMax) header fields")
        }
        let field = try HTTP1Grammar.readField(line)
        fieldCount += 1
        headerBytes += line.count + 2
        // Trailers are only validated: they arrive too late to have an effect.
        if phase == .fields { draft.fields.append(field) }
    }

    /// Handles the empty line after the header fields, or after the trailers.
    private mutating func finishFields(_ step: inout Step, now: UInt64) throws(HTTP1Error) -> Bool {
        guard phase == .fields else { return complete(&step, now: now) }
        hasAllFields = true
        let framing = try HTTP1Framing(of: draft, bodyBytesMax: limits.bodyBytesMax)
        keepsAlive = framing.keepsAlive
        if framing.expectsContinue, offset == input.count { step.write += Array("HTTP/1.1 100 Continue\r\n\r\n".utf8) }
        switch framing.body {
        case .none: return complete(&step, now: now)
        case .length(let count): enter(.fixedBody(remaining: count), now: now)
        case .chunked: enter(.chunkSize, now: now)
        }
        return true
    }

    private mutating func beginChunk(_ line: ArraySlice<UInt8>) throws(HTTP1Error) {
        let size = try HTTP1Grammar.readChunkSize(line)
        guard size <= limits.bodyBytesMax - draft.body.count else {
            throw HTTP1Error(413, "the body is longer than \(limits.bodyBytesMax) bytes")
        }
        chunkOverheadBytes += line.count + 4
        guard chunkOverheadBytes <= limits.chunkOverheadBytesMax + 8 * draft.body.count else {
            throw .malformed("the chunks are too small for the size of the body")
        }
        phase = size == 0 ? .trailers : .chunkData(remaining: size)
    }

    /// Returns the complete request. The next one begins only after the response to this one.
    private mutating func complete(_ step: inout Step, now: UInt64) -> Bool {
        enter(.responding, now: now)
        step.request = draft
        draft.body = []
        draft.fields = []
        hasAllFields = false
        if !keepsAlive { stopReading() }
        return false
    }

    private mutating func takeBody(atMost count: Int) -> Int {
        let taken = min(count, input.count - offset)
        draft.body.append(contentsOf: input[offset..<offset + taken])
        offset += taken
        scanned = offset
        return taken
    }

    /// Reads a line that ends with CR LF, and returns its range without them; nil if the end has not arrived.
    ///
    /// A lone CR or LF is rejected: some parsers accept it as a line end, and would see another request (RFC 9112 §2.2).
    private mutating func takeLine(bytesMax: Int, else tooLong: HTTP1Error) throws(HTTP1Error) -> Range<Int>? {
        let start = offset
        while scanned < input.count, scanned - start <= bytesMax {
            switch input[scanned] {
            case 0x0D:
                guard scanned + 1 < input.count else { return nil }
                guard input[scanned + 1] == 0x0A else {
                    throw .malformed("lines must end with CR LF and contain no other CR or LF")
                }
                let line = start..<scanned
                offset = scanned + 2
                scanned = offset
                return line
            case 0x0A:
                throw .malformed("lines must end with CR LF and contain no other CR or LF")
            default:
                scanned += 1
            }
        }
        guard scanned - start <= bytesMax else { throw tooLong }
        return nil
    }
}
