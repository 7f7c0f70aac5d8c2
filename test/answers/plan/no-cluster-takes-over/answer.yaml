arguments: scenario.yaml --survive anyCentre
calculation: >
  Two of the three etcd members of main are in centre a, so its loss stops the control plane. The entry point checks
  no Service, so the users stay in main. More nodes change neither.
exitCode: 1
label: FAIL
figures:
  isFeasible: false
  proofs[met=false].lost: centre a
  proofs[met=false].left.length: 0
