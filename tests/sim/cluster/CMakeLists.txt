# Scripts and the judge know nothing of the broker.
add_testkit(cluster_judge
  SOURCES judge/answers.cc judge/arrivals.cc judge/group.cc judge/history.cc judge/losses.cc judge/register.cc judge/retained.cc
          script/draw.cc script/draw_clients.cc script/draw_faults.cc script/draw_members.cc script/script.cc script/shrink.cc
  MAY_USE base mqtt session membership
  PACKAGES fmt::fmt)
add_testkit(cluster_features
  SOURCES features/backup.cc features/connector.cc features/grants.cc features/past.cc features/peers.cc features/tenants.cc
  MAY_USE client connector tenancy testkit)
add_testkit(cluster_world
  SOURCES clients/client.cc clients/fleet.cc clients/packet_text.cc
          invariants/members.cc invariants/processes.cc invariants/rest.cc
          nodes/brokers.cc nodes/faults.cc nodes/settings.cc
          play/liveness.cc play/operator.cc play/stage.cc play/world.cc
  MAY_USE cluster_features cluster_judge)
add_simulator(godwit_cluster_sim
  SOURCES main.cc search/apart.cc search/replay.cc search/search.cc
  MAY_USE cluster_world folders_testkit
  PACKAGES CLI11::CLI11
  TEST cluster_seeds SEEDS 8)
