FROM node:22-slim
COPY etcdsim-1.7.0.tgz /tmp/
RUN npm install --global /tmp/etcdsim-1.7.0.tgz
COPY --chown=node etcd-scenarios /etcd-scenarios
USER node
