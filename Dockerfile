# The image for `seatrial job`. See docs/how-to/run-on-many-machines.md.
FROM node:26-slim AS build
WORKDIR /opt/seatrial
COPY . .
RUN npm ci --ignore-scripts --no-audit --no-fund && npm run build && npm prune --omit=dev --ignore-scripts
# The files keep the permissions of the clone, which may let only their owner read them.
RUN chmod -R a+rX package.json LICENSE scenarios

FROM node:26-slim
COPY --from=build /opt/seatrial/package.json /opt/seatrial/LICENSE /opt/seatrial/
COPY --from=build /opt/seatrial/node_modules /opt/seatrial/node_modules
COPY --from=build /opt/seatrial/dist /opt/seatrial/dist
COPY --from=build /opt/seatrial/scenarios /opt/seatrial/scenarios
RUN ln -s /opt/seatrial/dist/cli/main.js /usr/local/bin/seatrial && mkdir -m 1777 /work
# Results go to the working directory, so any user that `docker run --user` names must be able to write there.
WORKDIR /work
# This is the user `node` of the base image. The kubelet can verify runAsNonRoot only for a number.
USER 1000:1000
ENTRYPOINT ["seatrial"]
