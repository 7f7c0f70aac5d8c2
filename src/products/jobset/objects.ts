import type { ProductObjects } from "../../kube/read/products.ts";
import { JOB_SET } from "./operator.ts";

export const OBJECTS: ProductObjects = { operators: [JOB_SET] };
