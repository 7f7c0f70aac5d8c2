import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "Prometheus operator",
  category: "operator",
  summary: "The pods of Prometheus and Alertmanager",
  // Other code may name Prometheus as a source of usage data.
  names: /^prometheus$|alertmanager|monitoring\.coreos\.com/i,
  details: ["The replicas work on their own, so any one pod serves."],
  sources: ["https://github.com/prometheus-operator/prometheus-operator"],
};
