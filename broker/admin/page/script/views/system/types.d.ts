// These types describe the answers that the views of System read.

declare namespace Api {
  /** A member with the fields by which a change of the cluster is followed. */
  type Seat = Member & {
    id: number | null; disk: string | null; clients: number; replicas_to_move: number;
    replicas: { following: number } | null;
  };
  interface Cluster {
    nodes: Seat[]; edge_nodes: Seat[]; level: number; available_level: number | null;
    rebalancing: boolean; is_spread: boolean; replicas_to_move: number; copies: number;
    waits_for: { detail: string } | null;
    outage: Outage | null;
  }
  interface Outage {
    shards: number; absent: string[]; needed: number; lost?: number[]; excluded?: number[];
  }
  interface Blocking {
    shards: number[]; subscriptions: number; filters: { filter: string; subscriptions: number }[];
    missing: { node: string; reason: string }[];
  }
  interface Listener {
    node: string; name: string; protocol: string; transport: string; addresses: string[];
    tls: boolean; client_certificates: string; proxy_protocol: boolean; durability: string;
    connections: number; node_connections_max: number; rates: string[];
  }
  interface Reload {
    node: string;
    reload: { applied: boolean; changed: string[]; need_restart: string[]; problems: string[] };
  }
}
