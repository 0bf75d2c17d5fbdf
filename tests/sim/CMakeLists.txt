# The simulators: README.md. `cluster` comes after `node`, whose clients it uses.
foreach(folder raft session server member scale spread node cluster storm scenarios)
  add_subdirectory(${folder})
endforeach()
