# Derives the live state of launcher/state.sh from the live objects of the manifest. $secret holds the live Secret of
# the app or job $name, and $owned the objects of $cluster.
#
# Each object that a launch would change or delete counts for the marker. The launch record is an annotation of the
# object with the pods, whose name changes with the definition of a Job.
{exists: (workload != {}), live_count: workload.spec.replicas, marker: $cluster}
+ (. + $secret | map({marker: marker, marked: reference} | select(.marker != $cluster)) | max_by(.marker))
+ (. + ($owned[0] | map(select(declared_name == $name))) | workload | record | record_variables)
