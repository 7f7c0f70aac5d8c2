import type { ProductObjects } from "../../kube/read/products.ts";
import { LEADER_WORKER_SET } from "./operator.ts";

export const OBJECTS: ProductObjects = { operators: [LEADER_WORKER_SET] };
