import type { ProductObjects } from "../../kube/read/products.ts";
import { REDIS_FAILOVER } from "./operator.ts";

export const OBJECTS: ProductObjects = { operators: [REDIS_FAILOVER] };
