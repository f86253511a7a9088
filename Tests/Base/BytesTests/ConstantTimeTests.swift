import Bytes
import Testing

@Suite struct ConstantTimeTests {
    @Test("equality compares all bytes")
    func equality() {
        #expect(areEqualInConstantTime([], []) && areEqualInConstantTime([1, 2], [1, 2]))
        #expect(!areEqualInConstantTime([1, 2], [1, 3]) && !areEqualInConstantTime([1], [1, 1]))
    }
}
