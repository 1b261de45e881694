version: v2
modules:
  - path: .
    # The builds of the SDKs leave .proto files there.
    excludes: [build, sdk]
lint:
  use:
    - STANDARD
  except:
    # The package is tidemark.v1 and lives beside the code generated from it.
    - PACKAGE_DIRECTORY_MATCH
  ignore_only:
    IMPORT_NO_PUBLIC:
      - rpc/tidemarkv1/sessions.proto
breaking:
  use:
    - FILE
    - PACKAGE
  ignore_only:
    # Session and Pushed are in timeline.proto, which this file imports publicly. PACKAGE still refuses a deletion.
    MESSAGE_NO_DELETE:
      - rpc/tidemarkv1/sessions.proto
