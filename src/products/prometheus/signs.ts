import type { Signs } from "../../scenario/applications/signs.ts";

export const SIGNS: Signs = {
  store: { kind: "other", images: ["prometheus", "alertmanager"], hasIndependentReplicas: true },
  monitoring: {
    names: ["prometheus", "alertmanager"],
    imageWords: ["prom"],
    settingWords: ["alertmanager"],
    watchers: ["prometheus", "alertmanager"],
    charts: ["alertmanager", "kube-prometheus-stack", "prometheus", "prometheus-node-exporter"],
  },
};
