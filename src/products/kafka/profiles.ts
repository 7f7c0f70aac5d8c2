import { KAFKA } from "./kraft.ts";
import { KAFKA_ZOOKEEPER } from "./on-zookeeper.ts";

export const PROFILES = [KAFKA, KAFKA_ZOOKEEPER];
