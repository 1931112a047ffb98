services:
  app:
    image: example/app
    post_start:
      - {command: ./do_something_on_startup.sh, user: root, privileged: true, working_dir: /, environment: [FOO=BAR]}
    pre_stop:
      - {command: [./data_flush.sh], user: root, privileged: "true", working_dir: /, environment: {A: 1}}
  other:
    image: example/other
    post_start: [{command: [a], privileged: "true", environment: {A: 1}}]
    pre_stop: [{command: a, privileged: true, environment: [A=1]}]
    pre_start: [{command: a}]
# refuses 4: services.app.post_start: post_start is not supported: run it first in the entrypoint, or make it a job (deploy.mode: replicated-job)
# refuses 6: services.app.pre_stop: pre_stop is not supported: handle it in the program when it receives its stop_signal; stop_grace_period is how
#    long it may take
# refuses 10: services.other.post_start: post_start is not supported: run it first in the entrypoint, or make it a job (deploy.mode: replicated-job)
# refuses 11: services.other.pre_stop: pre_stop is not supported: handle it in the program when it receives its stop_signal; stop_grace_period is how
#    long it may take
# refuses 12: services.other.pre_start: pre_start is not supported: make it a job (deploy.mode: replicated-job), and wait for that with depends_on
