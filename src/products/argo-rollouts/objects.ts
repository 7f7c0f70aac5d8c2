import type { ProductObjects } from "../../kube/read/products.ts";
import { ARGO_ROLLOUT } from "./operator.ts";

export const OBJECTS: ProductObjects = {
  operators: [ARGO_ROLLOUT],
  kinds: [{ group: "argoproj.io", kinds: ["AnalysisTemplate", "ClusterAnalysisTemplate"], isHarmless: true }],
};
