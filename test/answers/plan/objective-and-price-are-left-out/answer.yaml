arguments: scenario.yaml --no-simulate
calculation: >
  Several clusters are planned for the loss of any cluster. That leaves the objective under the site city untested, and
  the costs cover only nodes. The plan must say both.
exitCode: 0
label: WARN
figures:
  assumptions: { contains: the objectives under site city are not tested (--survive anyCluster anySite) }
