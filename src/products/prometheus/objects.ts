import type { ProductObjects } from "../../kube/read/products.ts";
import { ALERTMANAGER, PROMETHEUS } from "./operator.ts";

export const OBJECTS: ProductObjects = { operators: [PROMETHEUS, ALERTMANAGER] };
