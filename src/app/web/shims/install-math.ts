/** Import this first, because some modules compute constants with `Math` as they load. */
import { NODE_MATH } from "./math.ts";

Object.assign(Math, NODE_MATH);
