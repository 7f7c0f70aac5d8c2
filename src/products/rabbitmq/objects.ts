import type { ProductObjects } from "../../kube/read/products.ts";
import { RABBITMQ_CLUSTER } from "./operator.ts";

export const OBJECTS: ProductObjects = { operators: [RABBITMQ_CLUSTER] };
