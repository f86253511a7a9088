package import LinuxSystem
package import Simulation

extension Diagram {
    package func write(to path: String) throws(SystemError) {
        let file = try File.open(path, .create)
        try file.truncate(to: 0)
        try file.write(Array(svg.utf8), at: 0)
    }
}
