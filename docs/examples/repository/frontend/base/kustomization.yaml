resources: [frontend.yaml]
