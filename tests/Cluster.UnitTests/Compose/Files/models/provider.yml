services:
  chat:
    image: example/chat
    models: [llm]
  assistant:
    image: example/assistant
    models:
      llm: {endpoint_var: LLM_URL, model_var: LLM}
  database:
    provider: {type: awesomecloud, options: {type: mysql, foo: bar}}
models:
  llm: {model: ai/smollm2, context_size: 1024, runtime_flags: ["--a"], name: x}
# refuses 4: services.chat.models: models is not supported: run the model in a service of its own, and give its address under environment
# refuses 7: services.assistant.models: models is not supported: run the model in a service of its own, and give its address under environment
# refuses 9: services.database: image is missing: a service needs one, or build
# refuses 10: services.database.provider: provider is not supported: run it in a service with an image, or give the address of what runs elsewhere
#    under environment
# refuses 11: models: models is not supported: run the model in a service of its own
