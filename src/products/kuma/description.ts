import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "Kuma",
  category: "mesh",
  summary: "A service mesh that is recognised, but not simulated",
  names: /kuma/i,
  details: [
    "Its pods and custom resources get a warning. Requests are routed as by kube-proxy, without the mesh's routes, retries and proxies.",
  ],
  sources: ["https://kuma.io/docs: proxy injection"],
};
