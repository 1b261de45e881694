version: v2
clean: true
plugins:
  - local: node_modules/.bin/protoc-gen-ts_proto
    out: src/generated
    opt:
      - env=node
      - esModuleInterop=true
      - forceLong=bigint
      - importSuffix=.js
      - outputJsonMethods=false
      - outputServices=grpc-js
      - useExactTypes=false
