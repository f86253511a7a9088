/// A module of `Sources` imports only modules of its own layer, and of the layers that `architecture.md` draws below it.
enum LayerCheck {
    /// What each layer builds on directly.
    private static let below: [String: [String]] = [
        "Base": [], "Linux": ["Base"], "Protocols": ["Base"], "API": ["Protocols"], "Core": ["Base"],
        "Member": ["Core", "API", "Linux"], "Client": ["API", "Linux"], "Commands": ["Member", "Client"],
        "Simulation": ["Commands"], "Examples": ["Client"],
    ]

    private static func reach(of layer: String) -> Set<String> {
        (below[layer] ?? []).reduce([layer]) { $0.union(reach(of: $1)) }
    }

    static func violations(in repository: Repository) -> [String] {
        let layers = Dictionary(repository.sources.compactMap { file in file.module.map { ($0, file.layer) } }) { $1 }
        return repository.sources.flatMap { file in
            guard let layer = file.layer else { return [String]() }
            guard below[layer] != nil else { return ["\(file.path) is in no layer"] }
            let allowed = reach(of: layer)
            return file.imports.filter { module in layers[module].map { !allowed.contains($0 ?? "") } ?? false }
                .map { "\(file.path) imports \($0), which is not below \(layer)" }
        }
    }
}
