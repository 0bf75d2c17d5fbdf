uid: godwit-tenants
title: Godwit tenants
help: What does each tenant use, and does one reach a quota?
by_tenant: true

tiles:
  - title: Tenants
    help: All tenants that are not removed. The first `tenants.series_max` by name have lines of their own, and the others are summed in one.
    query: sum(max by (job, namespace, cluster) (godwit_tenants))
    all_nodes: true
    empty: none
  - title: Connections
    help: The connected clients of the chosen tenants.
    query: sum(godwit_tenant_connections)
    empty: none
  - title: Messages received
    help: The messages that the clients of the chosen tenants publish.
    query: sum(rate(godwit_tenant_messages_received_total[$__rate_interval]))
    unit: rate
    empty: none
  - title: Fullest quota
    help: The highest use of a quota of connections, sessions or retained bytes. `godwit ctl tenants show NAME` says which one it is.
    query: max(godwit_tenant_quota_used_percent)
    all_nodes: true
    unit: percent
    colors: {0: green, 90: orange, 100: red}
    empty: none
  - title: Refused by quotas
    help: Connections, sessions and retained messages that a quota has refused in the last five minutes. Raise it, or tell the customer.
    query: >
      round(sum(increase(godwit_tenant_connections_refused_total[5m]) + increase(godwit_tenant_sessions_refused_total[5m])
      + increase(godwit_tenant_retained_refused_total[5m])))
    colors: {0: green, 1: orange}
    empty: none
  - title: Slowed tenants
    help: Tenants whose clients were read more slowly in the last five minutes, because they publish more than their rate allows.
    query: sum(sum by (job, namespace, cluster, tenant) (increase(godwit_tenant_rate_delays_total[5m])) > bool 0)
    colors: {0: green, 1: orange}
    empty: none

rows:
  Use:
    - title: Use of the fullest quota
      help: The highest of connections, sessions and retained bytes, as a share of its quota. At 100 % what is new is refused.
      all_nodes: true
      unit: percent
      empty: No tenants
      lines:
        "{{tenant}}": max by (tenant) (godwit_tenant_quota_used_percent)
    - title: Connections by tenant
      help: Connected clients. `connections_max` bounds them.
      empty: No tenants
      lines:
        "{{tenant}}": sum by (tenant) (godwit_tenant_connections)
    - title: Sessions by tenant
      help: Persistent sessions, connected or not. `sessions_max` bounds them. If they only grow, clients change their ids.
      empty: No tenants
      lines:
        "{{tenant}}": sum by (tenant) (godwit_tenant_sessions)
    - title: Retained bytes by tenant
      help: The retained messages below the mount, of which every node has all. `retained_bytes_max` bounds them.
      all_nodes: true
      unit: bytes
      empty: No tenants
      lines:
        "{{tenant}}": max by (tenant) (godwit_tenant_retained_bytes)

  Messages:
    - title: Received by tenant
      help: The messages that a tenant's clients publish. A flat line at its `messages_per_second` means that they are slowed.
      unit: rate
      empty: No tenants
      lines:
        "{{tenant}}": sum by (tenant) (rate(godwit_tenant_messages_received_total[$__rate_interval]))
    - title: Sent by tenant
      help: The messages that a tenant's clients get. No quota bounds them, so many subscribers multiply what is received.
      unit: rate
      empty: No tenants
      lines:
        "{{tenant}}": sum by (tenant) (rate(godwit_tenant_messages_sent_total[$__rate_interval]))

  At the quotas:
    - title: Refused connections
      help: Clients that found `connections_max` full.
      unit: rate
      sparse: true
      lines:
        "{{tenant}}": sum by (tenant) (rate(godwit_tenant_connections_refused_total[$__rate_interval]))
    - title: Refused sessions
      help: New persistent sessions that found `sessions_max` full. `godwit ctl sessions list --tenant NAME` shows those that fill it.
      unit: rate
      sparse: true
      lines:
        "{{tenant}}": sum by (tenant) (rate(godwit_tenant_sessions_refused_total[$__rate_interval]))
    - title: Refused retained messages
      help: Messages that found `retained_bytes_max` full. At QoS 0 they are delivered and not retained.
      unit: rate
      sparse: true
      lines:
        "{{tenant}}": sum by (tenant) (rate(godwit_tenant_retained_refused_total[$__rate_interval]))
    - title: Delays by a rate
      help: Times that a client had to wait for `messages_per_second` or `bytes_per_second` of its tenant.
      unit: rate
      sparse: true
      lines:
        "{{tenant}}": sum by (tenant) (rate(godwit_tenant_rate_delays_total[$__rate_interval]))
