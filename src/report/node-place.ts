/** A node's position in the topology, as the report shows it. */

/** A node and where it stands; a rack "" is none. */
export interface NodePlace {
  readonly name: string;
  readonly site: string;
  readonly centre: string;
  readonly rack: string;
}
