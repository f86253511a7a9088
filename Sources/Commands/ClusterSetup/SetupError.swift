/// Why files cannot be made or read, as a complete message.
package struct SetupError: Error, CustomStringConvertible {
    package let description: String

    init(_ description: String) { self.description = description }

    init(unchanged description: String) { self.description = "\(description) Nothing was changed." }

    /// The name of a member or a user is also that of a folder, and the common name of a certificate, which has at most 64 bytes.
    static func check(name: String) throws(SetupError) {
        func isAlphanumeric(_ letter: Character) -> Bool { letter.isASCII && (letter.isLetter || letter.isNumber) }
        guard name.count <= 64, name.first.map(isAlphanumeric) == true,
            name.allSatisfy({ isAlphanumeric($0) || "._@-".contains($0) })
        else {
            throw SetupError(
                "\"\(name)\": a name has up to 64 ASCII letters, digits and ._@-, and begins with a letter or a digit")
        }
    }
}
