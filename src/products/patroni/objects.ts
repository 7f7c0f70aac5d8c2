import type { ProductObjects } from "../../kube/read/products.ts";
import { CRUNCHY_POSTGRES_CLUSTER } from "./crunchy.ts";
import { ZALANDO_POSTGRESQL } from "./zalando.ts";

export const OBJECTS: ProductObjects = { operators: [ZALANDO_POSTGRESQL, CRUNCHY_POSTGRES_CLUSTER] };
