version: "3.8"
services:
  render:
    image: example/blender
    command: ["--frame", "{{.Task.Slot}}"]
    deploy: {mode: replicated-job, replicas: 250, x-cluster-max-concurrent: 10, resources: {reservations: {cpus: 2, memory: 4G}}}
  clean-up:
    image: example/clean
    deploy: {mode: global-job, x-cluster-priority: -10}
# gives app_clean-up: image example/clean; mode globaljob; placement.priority -10
# gives app_render: image example/blender; mode replicatedjob; replicas 250; maxConcurrent 10; args --frame {{.Task.Slot}};
#    resources.reservations.nanoCpus 2000000000; resources.reservations.memoryBytes 4294967296
