import type { ProductObjects } from "../../kube/read/products.ts";
import { MONGODB_COMMUNITY } from "./community-operator.ts";
import { PERCONA_MONGODB } from "./percona-operator.ts";

export const OBJECTS: ProductObjects = { operators: [MONGODB_COMMUNITY, PERCONA_MONGODB] };
