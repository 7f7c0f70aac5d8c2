import type { ProductObjects } from "../../kube/read/products.ts";
import { KEDA_SCALED_OBJECT } from "./operator.ts";

export const OBJECTS: ProductObjects = { operators: [KEDA_SCALED_OBJECT] };
