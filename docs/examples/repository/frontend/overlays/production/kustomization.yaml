resources: [../../base]
replicas:
  - { name: frontend, count: 3 }
