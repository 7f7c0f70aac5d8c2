import type { ProductObjects } from "../../kube/read/products.ts";
import { STRIMZI_KAFKA } from "./strimzi.ts";

export const OBJECTS: ProductObjects = { operators: [STRIMZI_KAFKA] };
