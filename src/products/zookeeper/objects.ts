import type { ProductObjects } from "../../kube/read/products.ts";
import { ZOOKEEPER_CLUSTER } from "./operator.ts";

export const OBJECTS: ProductObjects = { operators: [ZOOKEEPER_CLUSTER] };
