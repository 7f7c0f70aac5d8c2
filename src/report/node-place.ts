/** A node's position in the topology, as the report shows it. */

/** `rack` is "" if the node has no rack. */
export interface NodePlace {
  readonly name: string;
  readonly site: string;
  readonly centre: string;
  readonly rack: string;
}
