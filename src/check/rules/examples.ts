/** The fragments of YAML that the help of several rules shows. */

export const ZONE_SPREAD = `  template:
    spec:
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels: { app: example }`;

export const ONE_DISRUPTION = `apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: example }
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: example }`;
