extension RegistryView {
    func allows(_ feature: Feature) -> Bool { featureLevel >= feature.level }
}

extension PartitionGroup {
    func allows(_ feature: Feature) -> Bool { featureLevel >= feature.level }
}
