name: Ashlar
metadata:
  keywords: [ashlar, configuration, leader-election, registry]
  config: [quarkus.ashlar.]
