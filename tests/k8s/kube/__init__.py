"""A real Kubernetes of three machines in the namespaces of one process. It knows nothing of Godwit."""
