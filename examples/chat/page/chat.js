var x=class extends Error{constructor(t,n,s){super(n,s);this.reason=t}reason;name="DeviceError"},ae=class extends x{constructor(e="\
the user is signed out"){super("SIGNED_OUT",e)}};function R(i,e){return i instanceof x?i:new x(e,String(i),{cause:i})}var me=()=>new x(
"CLOSED","the device is closed"),C=(i="the device is not connected")=>new x("OFFLINE",i);var vt={};function q(i,e,t){if(i)return i;let n=globalThis.isSecureContext===!1?"This page is not in a secure context (https). ":"";
throw new x("UNSUPPORTED",`${n}There is no ${e} here: ${t}`)}function ln(i,e,t){if(i?.byteLength===e)return new Uint8Array(
i);throw new x("INVALID_ARGUMENT",`${t} of setCryptography must return ${e} bytes`)}function bt(i){return vt.randomBytes?
ln(vt.randomBytes(i),i,"randomBytes"):(q(globalThis.crypto?.getRandomValues,"crypto.getRandomValues","pass randomBytes t\
o setCryptography"),crypto.getRandomValues(new Uint8Array(i)))}function Me(){let i=bt(16);return i[6]=i[6]&15|64,i[8]=i[8]&
63|128,Array.from(i,t=>t.toString(16).padStart(2,"0")).join("").replace(/(.{8})(.{4})(.{4})(.{4})/,"$1-$2-$3-$4-")}async function Pe(i){
if(vt.sha256)return ln(await vt.sha256(i),32,"sha256");let e=globalThis.process?.getBuiltinModule?.("node:crypto");if(e?.
hash)return e.hash("sha256",i,"buffer");let t=q(globalThis.crypto?.subtle,"crypto.subtle","pass sha256 to setCryptograph\
y");return new Uint8Array(await t.digest("SHA-256",i))}async function un(){for(let i of["TextEncoder","atob","btoa"])q(globalThis[i],
i,"add a polyfill");bt(1),await Pe(new Uint8Array(1))}var ur,mn,z=i=>(ur??=new(q(globalThis.TextEncoder,"TextEncoder","add a polyfill"))).encode(i);function fe(i){let e="";for(let t of typeof i==
"string"?z(i):i)e+=String.fromCharCode(t);return btoa(e)}function hi(i=""){let e=atob(i),t=new Uint8Array(e.length);for(let n=0;n<
t.length;n++)t[n]=e.charCodeAt(n);return t}function Ue(i){return i.length/4*3-(i.endsWith("==")?2:i.endsWith("=")?1:0)}var fn=i=>hi(
i.payload),H=i=>(mn??=new(q(globalThis.TextDecoder,"TextDecoder","add a polyfill")),mn.decode(fn(i))),l=i=>Number(i??0),
g=i=>l(i?.seq_id),he=(i="")=>i.split("#",1)[0]||i;function Oe(i){let[e="",t=""]=/\.(\d+)/.exec(i)??[];return BigInt(Date.
parse(i.replace(e,"")))*1000000n+BigInt(t.padEnd(9,"0").slice(0,9))}var Y=i=>i?Date.parse(i):0;function pe(i,e){for(let t=0,
n=Math.min(i.length,e.length);t<n;t++)if(i.charCodeAt(t)!==e.charCodeAt(t))return i.codePointAt(t)-e.codePointAt(t);return i.
length-e.length}var He=class{#e;constructor(e){this.#e=Array.from(e,t=>t.charCodeAt(0))}raw(e){for(let t of e)this.#e.push(t);return this}fixed(e,t){
let n=atob(e??"");for(let s=0;s<t;s++)this.#e.push(n.charCodeAt(s)||0);return this}u32(e){return this.#e.push(e>>>24,e>>>
16,e>>>8,e),this}u64(e=0n){let t=BigInt(e);return this.u32(Number(BigInt.asUintN(32,t>>32n))).u32(Number(BigInt.asUintN(
32,t)))}text(e=""){let t=z(e);return this.u32(t.length).raw(t)}async hash(e){return fe((await Pe(new Uint8Array(this.#e))).
subarray(0,e))}},$e=i=>new He(`tidemark timeline 1
`).raw(z(i)).hash(16);async function Ee(i){if(i.revision)return i.revision.original_content_hash??"";let e=Object.entries(
i.attributes??{}).sort(([n],[s])=>pe(n,s)),t=new He(`tidemark content 1
`).text(i.sender).text(i.type).u32(e.length);for(let[n,s]of e)t.text(n).text(s);return i.client_time?t.raw([1]).u64(Oe(i.
client_time)):t.raw([0]),t.raw(await Pe(hi(i.payload))).hash(32)}async function mr(i,e){let{source:t,revises:n}=e;if(!t&&
n?.compacted)return e.digest??"";let s=new He(`tidemark ${t?"reference":n?"revision":"message"} 1
`);return s.fixed(i,16).u64(e.seq_id).u64(e.server_time?Oe(e.server_time):1n<<63n).text(e.message_id),t?s.text(t.timeline).
u64(t.seq_id).fixed(t.digest,16):n?s.text(e.sender).u64(n.seq_id).u64(n.revision).fixed(n.content_hash,32):s.fixed(await Ee(
e),32).raw([0]),s.hash(16)}async function yt(i,e){let t=await mr(i,e).catch(()=>"");return!!t&&t===e.digest}var y=(i,e=Number.MAX_SAFE_INTEGER)=>({first:i,last:e});function D(i,e){for(let t=0,n=i.length;t<n;){let s=t+n>>>1,r=i[s];
if(r.last<e)t=s+1;else if(r.first>e)n=s;else return r}}function wt(i,e){return e.last<e.first||(D(i,e.first)?.last??-1)>=
e.last}function N(i,e){if(e.last<e.first)return i;let t=[],n=[];for(let s of i)s.last+1<e.first?t.push(s):s.first>e.last+
1?n.push(s):e=y(Math.min(s.first,e.first),Math.max(s.last,e.last));return[...t,e,...n]}function de(i,e){if(e.last<e.first)
return i;let t=[];for(let n of i)n.first<e.first&&t.push(y(n.first,Math.min(n.last,e.first-1))),n.last>e.last&&t.push(y(
Math.max(n.first,e.last+1),n.last));return t}function pi(i,e){return i.map(t=>y(Math.max(t.first,e.first),Math.min(t.last,
e.last))).filter(t=>t.first<=t.last)}var X="a",kt=i=>"t"+i,ge=(i,e)=>`m${i}${hn(e)}`,Ge=i=>"p"+i,Ke=i=>"o"+hn(i),hn=i=>i.toString(16).padStart(16,"0");async function ve(i,e,t){
return(await i.scan(e,t)).map(([n,s])=>{try{let r=JSON.parse(s);if(r?.constructor!==Object)throw new TypeError("no objec\
t");return r}catch(r){throw Ae(`the record ${JSON.stringify(n)} cannot be read`,r)}})}function Ae(i,e){return new x("COR\
RUPT","the local store is damaged: "+i,{cause:e})}var xt=()=>new x("NEWER","the local store was written by a newer versi\
on");async function pn(i,e,t){let[n]=await ve(i,X,X),s=n??{layout:t.length,reader:e,history:""},r=()=>({deletes:[],puts:new Map(
[[X,JSON.stringify(s)]])});if(n||await i.commit(r()),s.reader!==e)throw new x("OTHER_ACCOUNT","the local store belongs t\
o another account: "+s.reader);if(!(s.layout>=0&&s.layout<=t.length))throw xt();for(let o of t.slice(s.layout)){s.layout++;
let a=r();await o(i,a),await i.commit(a)}return s}var St=i=>i.commit({deletes:[["","\uFFFF"]],puts:new Map});var T={Background:0,Followed:1,OnScreen:2},M={NoDoubt:0,Suspected:1,Restored:2},gn=["newest","attributes","role","left",
"joinedMillis","hidden","hiddenAt","rewound","cleared","hiding"],Tt="tidemark.silent";function Z(i,e=0){return{id:i,priority:T.
Background,intervals:[],floor:1,complete:e,digest:"",announced:e,read:0,readAcked:0,delivered:e,unread:0,counted:e,stale:!1,
consumed:e,activityMillis:0,doubt:M.NoDoubt,listed:!1,fromNow:!1}}var We={subscribed:!1,refused:!1,unfollowable:!1,unackable:!1,resubscribed:!1,probed:!1,hiddenAsked:!1,unaccounted:!1};function Ce(i){
let e=new Map(i.map(t=>[t.id,{t,turn:t.turn}]));return(t="")=>e.has(t)&&e.get(t).turn===e.get(t).t.turn}var be="broadcas\
t",V=-1/0;function Pt(i,e){return Object.assign(Z(i.id),i,{saved:e,parked:new Map,holeSince:V,lastPush:V,wanted:[],revised:void 0,
uncounted:!1,overtaken:!1,unseen:!1,previewed:0,turn:0,...We})}var _=i=>i.doubt!==M.NoDoubt||i.fromNow||!!i.joinedMillis;
function j(i){i.doubt||=M.Suspected}function ze(i,{type:e="",payload:t="",attributes:n={}}){return{...i,type:e,payload:t,
attributes:n}}var gi=i=>!i.source&&!!i.revises,Ve=i=>!i.revises&&!i.silent,Mt=class{constructor(e,t,n){this.config=e;this.
store=t;this.account=n;this.inbox="inbox/"+e.user,this.deviceInbox=`${this.inbox}/${e.device}`}config;store;account;stats={
pulls:0,differences:0,strangers:0};timelines=new Map;pending=new Set;parked=0;outbox=[];link;gateway={modern:!1,previews:0,
unfollowed:[]};inbox;deviceInbox;now=0;out;batch;touched=new Set;written=new Map;isFeed(e){return e===this.inbox||!this.
config.withoutPushes&&(e===be||e===this.deviceInbox)}isConversation(e){return e.startsWith(this.config.conversations||"c\
onv/")}hasWholeInbox(){let e=this.timelines.get(this.inbox);return this.link.live&&(e.announced<=e.complete||e.refused)}get reader(){
return this.account.reader}change(e=""){let t=this.timelines.get(e);return t&&this.touched.add(t),t}async create(e,t){let n=Pt(
Z(e,t));return n.stale=e!==this.inbox,n.unseen=!0,t===0&&(n.digest=await $e(e)),this.timelines.set(e,n),this.touched.add(
n),n}deleteKey(e){this.batch.puts.delete(e),this.batch.deletes.push([e,e])}emit(e){this.out.events.push(e)}wakeAt(e){this.
out.wake=Math.min(e,this.out.wake??e)}async read(e,t){let n=this.written.get(e.id),s=[],r;for(let o of pi(e.intervals,t))
for(let a=o.first;a<=o.last;a++){let d=n?.get(a)??(r??=await this.#e(e.id,a,t.last)).get(a);if(!d)throw Ae(`message ${a}\
 of ${e.id} is missing`);s.push(d)}return s}async#e(e,t,n){let s=await ve(this.store,ge(e,t),ge(e,n));return new Map(s.map(
r=>[g(r),r]))}async get(e,t){return D(e.intervals,t)&&(await this.read(e,y(t,t)))[0]}async shown(e,t){return await this.
get(e,t)??(g(e.newest)===t?e.newest:void 0)}put(e,t){let n=g(t);this.written.has(e.id)||this.written.set(e.id,new Map);let s=gi(
t)||this.refersToConversation(t)?ze(t,{}):t;this.written.get(e.id).set(n,s),this.#t(e,s),e.intervals=N(e.intervals,y(n,n))}#t(e,t){
let[n,s]=[g(t),g(e.newest)];!Ve(t)||this.isFeed(e.id)||n<s||n===s&&l(t.revision?.revision)<l(e.newest?.revision?.revision)||
(s>0||n===e.complete)&&(e.newest=t)}refersToConversation(e){return!!e.source&&this.isConversation(e.source.timeline??"")}drop(e,t){
if(pi(e.intervals,t).length===0)return;e.intervals=de(e.intervals,t),this.batch.deletes.push([ge(e.id,t.first),ge(e.id,t.
last)]);let n=this.written.get(e.id);n?.forEach((s,r)=>D(e.intervals,r)||n.delete(r))}};var De=1e3,Ot=class{lastId=0;waiting=new Map;busy=new Set;greeted=!1;live=!1;listed=!1;pageToken="";unlisted=new Map;pausedUntil=V;outboxPausedUntil;ackAt};
function E(i,e,t,n){let s=i.link;s.busy.add(e),s.waiting.set(++s.lastId,r=>(s.busy.delete(e),n(r))),i.out.frames.push({id:String(
s.lastId),...t})}function U(i,e){i.link.pausedUntil=Math.max(i.link.pausedUntil,i.now+(e?.retry_after_millis||De))}function vn(i,e){
if(e?.title!=="RATE_LIMITED"&&e?.title!=="CHECK_UNAVAILABLE")return U(i,e);let t=i.now+(e.retry_after_millis||De);i.link.
outboxPausedUntil=Math.max(i.link.outboxPausedUntil??V,t)}function J(i){return!i||i.retry_after_millis!==void 0||(i.status??
0)>=500||i.status===401}function _e(i,e,t){if(t?.title==="DIVERGED")j(e);else if(t?.title==="HISTORY_CHANGED")i.link.greeted=
!1,U(i,t);else if(J(t))U(i,t);else return i.emit({kind:"refused",timeline:e.id,reason:t?.title??""}),!0;return!1}function kn(i,e){let t=[i].flat(),n=o=>/^(https|wss):/.test(o),s=Math.floor(Math.random()*t.length),r;return o=>{let a=t[s++%
t.length].replace(/\/$/,""),d=r&&(n(r)||!n(a))?r:a;return r=void 0,e(d,{frame(c){r=c.goodbye?.metadata?.elsewhere??r,o.frame(
c)},closed:c=>o.closed(c)})}}var Ie=class extends x{constructor(t){super(t.title??"",`${t.title}: ${t.detail}`);this.problem=
t}problem},fr=3e4,bn=1e4,hr=25e3,yn=8,wn=2**40,Et=class{constructor(e,t){this.options=e;this.owner=t;this.#g(fr),this.#a().
catch(n=>this.end(n))}options;owner;#e=new Set;#t=new Map;#n=[];#i;#s=!1;#r=wn;#o=0;#c;#d;async#a(){let{user:e,device:t,
appVersion:n,dial:s}=this.options,r=await this.options.token?.();this.#s||(this.#i=s({frame:o=>this.#h(o),closed:o=>this.
end(o)}),this.#p({hello:{user:e,device:t,token:r,app_version:n}},o=>{if(!o.welcome)return this.end(C("the gateway has se\
nt no welcome"));this.owner.welcomed(),this.#m(Math.min(Math.max(o.welcome.heartbeat_millis??0,100),hr)),this.#y(o.welcome)}))}get dialled(){
return!!this.#i}end(e){if(!this.#s){this.#s=!0,this.#e.forEach(clearTimeout),this.#i?.close();for(let t of this.#n.splice(
0))t.answered();this.owner.ended(R(e,"OFFLINE"))}}send(e){this.#s||this.#i.send(e)}call(e){return new Promise((t,n)=>{if(this.#s)
throw C();let s={request:e,answered:r=>r?t(r):n(C())};this.#n.push(s)<=yn&&this.#l(this.#n.length-1)})}#l(e){let t=this.#n[e];
t&&this.#p(t.request,n=>{this.#n.splice(this.#n.indexOf(t),1),this.#l(yn-1),t.answered(n)})}watch(e){let t=this.#d;this.#d=
e,t||this.#u()}#u(){let e=this.#d;this.#p({watch:e},({problem:t})=>{t&&J(t)?this.#f(De,()=>this.#u()):this.#d!==e?this.#u():
this.#d=void 0})}probe(){let e=Date.now(),t=this.#i.pongTime??bn;this.#g(t);let n=this.#p({ping:{}},({pong:s={}})=>this.#b(
e,s));this.#f(t,()=>this.#t.delete(n))}#h(e){if(this.#s)return;if(this.#o++,e.goodbye)return this.end(new Ie(e.goodbye));
let t=l(e.id);if(t<wn)return this.owner.frame(e);let n=this.#t.get(t);this.#t.delete(t),n?.(e)}#p(e,t){let n=++this.#r;return this.#t.
set(n,t),this.send({...e,id:String(n)}),n}#f(e,t){if(this.#s)return;let n=setTimeout(()=>this.#e.delete(n)&&t(),Math.min(
e,2**31-1));this.#e.add(n)}#g(e){let t=this.#o;this.#f(e,()=>this.#o===t&&this.end(C("the gateway is silent")))}#m(e){let t=Date.
now()+e;this.probe(),this.#f(e,()=>{Date.now()>t+e+bn?this.end(C("the device has slept")):this.#m(e)})}#b(e,t){let n=Math.
abs(Date.now()-e)/2,s=this.#i.clockStep??1,r=Math.round(l(t.clock_millis)+s/2-e-n),o=Math.ceil(n+s/2)+1,a=this.#c,d=a&&Math.
abs(r-a.clockOffset)>o+a.clockError;l(t.clock_millis)&&(!a||o<=a.clockError||d)&&(this.#c={clockOffset:r,clockError:o}),
this.owner.pong(!!t.cluster_available,this.#c)}#y({expires_in_millis:e}){let{token:t}=this.options;if(e===void 0||!t)return;
let n=l(e)/2,s=o=>this.#y(o?.welcome??{expires_in_millis:String(n)}),r=async()=>this.#p({renew:await t()},s);this.#f(Math.
max(n,100),()=>r().catch(()=>s()))}};var pr=1e3,xn=3e4,At=class{constructor(e,t){this.options=e;this.subscriber=t;let{signal:n}=this.#o;globalThis.addEventListener?.(
"online",()=>this.#c(!0),{signal:n}),globalThis.addEventListener?.("offline",()=>this.#c(!1),{signal:n}),globalThis.document?.
addEventListener("visibilitychange",()=>document.hidden||this.#d(),{signal:n}),this.#h()}options;subscriber;status={phase:"\
connecting",clusterAvailable:!1,clockOffset:0,clockError:0};#e;#t;#n=0;#i;#s=!0;#r=!1;#o=new AbortController;setOnline(e){
this.#s=e,this.#a(e?"connecting":"offline")}fail(e){this.#o.abort(),this.#a("failed",e)}watch(e){this.#i=e,this.status.phase===
"online"&&this.#e.watch(e)}async call(e){if(this.status.phase!=="online")throw C();return this.#e.call(e)}#c(e){this.#s&&
this.status.phase!=="stopped"&&this.#a(e?"connecting":"offline")}#d(){this.status.phase==="online"?this.#e.probe():this.
status.phase==="connecting"&&!this.#e&&this.#a("connecting")}#a(e,t){this.status.phase!=="failed"&&(this.#e?.end(C()),clearTimeout(
this.#t),this.#n=0,this.#l(e,t),e==="connecting"&&this.#h())}#l(e,t){this.#u({phase:e,error:t&&{reason:t.reason,message:t.
message}})}#u(e){this.status={...this.status,...e},this.subscriber.statusChanged()}#h(){let e=Date.now(),t=async()=>{try{
return await this.options.token()}catch(s){throw s instanceof ae&&queueMicrotask(()=>n.end(s)),s}},n=new Et({...this.options,
token:this.options.token&&t},{welcomed:()=>{this.#u({phase:"online",error:void 0,clusterAvailable:!0}),this.subscriber.connected(
n),this.#i&&n.watch(this.#i)},frame:s=>this.subscriber.frame(s),pong:(s,r)=>this.#u({clusterAvailable:s,...r}),ended:s=>{
this.#e=void 0,this.status.phase==="online"?this.subscriber.disconnected():this.#r||=n.dialled&&!(s instanceof Ie),Date.
now()-e>xn&&(this.#n=0),this.#p(s)}});this.#e=n}#p(e){if(e instanceof ae)return this.#l("stopped",e);let t=e instanceof Ie?
e.problem:void 0;if(t?.title==="REPLACED"&&this.#r)this.#r=!1;else if(!J(t)||t?.status===401&&!this.options.token)return this.#l(
"stopped",e);let n=Math.random()*Math.min(pr*2**this.#n++,xn);this.#l("connecting",e),this.#t=setTimeout(()=>this.#h(),t?.
retry_after_millis??n)}};var Ct="REVISION_CONFLICT";async function Sn(i,e){let t={...e};return(await i.shown(i.timelines.get(t.timeline),t.target))?.
silent&&(t.attributes={[Tt]:"",...t.attributes}),i.config.overwritingEdits||(t.expectedRevision??=await vi(i,t)),t}var Tn=(i,e)=>i.
expectedRevision!==void 0&&i.timeline===e.timeline&&i.target===e.target;async function vi(i,e){let t=await i.shown(i.timelines.
get(e.timeline),e.target),n=i.outbox.filter(s=>s.state==="sent"&&Tn(s,e));return t&&Math.max(l(t.revision?.revision),...n.
map(s=>s.expectedRevision+1))}function Mn(i,e){for(let t of i.outbox)!Tn(e,t)||t.order<=e.order||t.state!=="queued"||t.expectedRevision===
e.expectedRevision&&(t.expectedRevision++,i.batch.puts.set(Ke(t.order),JSON.stringify(t)))}var gr=256,bi=i=>i.config.user+"#tidemark.hidden";function Pn(i,e){e>i.read||(i.read=e-1,i.readAcked=Math.min(i.readAcked,
i.read),i.rewound=!0,i.uncounted=!0)}async function yi(i,e,t){let n=Math.max(e.complete,g(e.newest))+1;n>e.floor&&(e.cleared=
n,await L(i,e,n)),t&&(e.hiddenAt=e.floor,e.hiding=!0)}var wi=i=>!i.unackable&&(i.read>i.readAcked||!!i.rewound||!!i.cleared);
function On(i,e){if(!e&&i.announced>=i.floor)return!1;let t=!i.newest&&i.unread===0&&(i.floor>1||i.complete===0);return i.
listed&&!i.hiddenAsked&&(i.hiddenAt??0)<i.floor&&t}function En(i,e){let t={reader:bi(i),timelines:e.map(n=>n.id)};E(i,"c\
ount",{list_cursors:t},({list_cursors:n,problem:s})=>{if(!n&&J(s))return U(i,s);for(let r of e)r.hiddenAsked=!0;for(let r of n?.
cursors??[])An(i,r)})}function An(i,{timeline:e="",floor_seq_id:t}){let n=i.timelines.get(e);n&&l(t)>(n.hiddenAt??0)&&(i.
change(e).hiddenAt=l(t))}async function Cn(i,e){let t=e.receipt;if(t.reader===bi(i))return An(i,t);if(t.reader===i.config.
user){let n=i.change(t.timeline);n&&l(t.read_seq_id)<n.readAcked&&(n.stale=!0,n.overtaken=!0),n?await ki(i,n,l(t.read_seq_id),
l(t.floor_seq_id)):i.link.listed=!1}i.emit({kind:"news",frame:e})}async function ki(i,e,t,n){e.rewound||(e.readAcked=Math.
max(e.readAcked,t),t>e.read&&(e.read=t,e.uncounted=!0,e.overtaken=!0)),await L(i,e,n)}function Dt(i,e,t){let n={"ack sto\
red":i.reader,"ack read":i.config.user,hide:bi(i)}[e],s=e==="ack read"&&!!t[0].rewound,r=t.filter(c=>e!=="ack read"||!!c.
rewound===s).slice(0,gr),o=Ce(r),a=r.map(c=>vr(c,e)),d={reader:n,partial_success:!0,items:a,...s&&{rewind:s}};E(i,e==="h\
ide"?"ack read":e,{ack:d},c=>{if(!c.ack&&(e!=="hide"||J(c.problem)))return U(i,c.problem);let v=new Map(c.ack?.failed?.map(
f=>[f.timeline,f.error?.reason]));for(let[f,w]of r.entries())o(w.id)&&(i.change(w.id),v.has(w.id)?(w.unackable=!0,v.get(
w.id)!=="PERMISSION_DENIED"&&j(w)):w.unackable||br(w,e,a[f],s))})}function vr(i,e){if(e==="ack stored")return{timeline:i.
id,delivered_seq_id:String(i.complete)};if(e==="hide")return{timeline:i.id,floor_seq_id:String(i.hiddenAt)};let t={timeline:i.
id};return(i.rewound||i.read>i.readAcked)&&(t.read_seq_id=String(i.read)),!i.rewound&&i.cleared&&(t.floor_seq_id=String(
i.cleared)),t}function br(i,e,t,n){let s=l(t.read_seq_id),r=l(t.floor_seq_id);e==="ack stored"?i.delivered=Math.max(i.delivered,
Math.min(l(t.delivered_seq_id),i.complete)):e==="hide"?r>=(i.hiddenAt??0)&&(i.hiding=void 0):(i.readAcked=Math.max(i.readAcked,
Math.min(s,i.read)),n&&s<=i.read&&(i.rewound=void 0,i.readAcked=s),r>=(i.cleared??0)&&(i.cleared=void 0))}var yr=8,wr=131072;function Re(i,e,t){return i.outbox.find(n=>n.timeline===e&&n.id===t)}var Dn=i=>(i.outbox.at(-1)?.order??
0)+1;function xi(i,e){let{kind:t,id:n,timeline:s,target:r=0,type:o="",payload:a="",attributes:d,clientTime:c=""}=e,v={kind:t,
id:n,timeline:s,target:r,type:o,payload:a,attributes:{...d},clientTime:c,order:Dn(i),state:"queued",seqId:0,reason:"",attempts:0,
sinceMillis:i.now,maybe:!1};return e.expectedRevision!==void 0&&(v.expectedRevision=e.expectedRevision),i.outbox.push(v),
ye(i,v,"queued"),v}function ye(i,e,t){e.state=t,t==="sent"&&Mn(i,e),i.batch.puts.set(Ke(e.order),JSON.stringify(e)),i.emit(
{kind:"outbox",timeline:e.timeline,operation:{...e}})}var we=(i,e)=>ye(i,e,e.maybe?"unknown":"queued");function _t(i,e,t){
e.reason=t,ye(i,e,e.maybe?"unknown":"rejected")}function ee(i,e){i.outbox=i.outbox.filter(t=>t!==e),i.deleteKey(Ke(e.order)),
i.emit({kind:"removed",timeline:e.timeline,operation:{...e}})}async function _n(i,e,t){let n=Re(i,e.id,t.message_id);n&&
n.state!=="sent"&&(n.maybe||n.state==="sending")&&t.sender===i.reader&&await kr(n,t)&&(n.seqId=g(t),n.reason="",delete n.
detail,ye(i,n,"sent")),qe(i,e)}async function kr(i,e){if(i.target!==g(e.revises))return!1;let t=ze({sender:e.sender,client_time:i.
clientTime},i);return i.kind!=="append"||await Ee(e)===await Ee(t)}function qe(i,e){for(let t of i.outbox)t.timeline===e.
id&&t.state==="sent"&&t.seqId<=e.complete&&ee(i,t)}function In(i){for(let e of i.outbox)e.state==="sent"&&(e.seqId=0,e.maybe=
!0,we(i,e))}function Si(i,e,t,n,s=""){let r=[];for(let o of i.outbox)o.timeline!==e.id||o.reason||o.state==="sending"||(o.
state==="sent"?ee(i,o):o.target>t?_t(i,o,"DIVERGED"):n.length>0&&r.push(o));for(let{message_id:o="",type:a,payload:d,attributes:c,
client_time:v}of n){if(Re(i,e.id,o))continue;let f=xi(i,{kind:"append",id:o,timeline:e.id,type:a,payload:d,attributes:c,
clientTime:v});f.maybe=!0,f.reason=s,we(i,f)}for(let o of r){let a=Dn(i);ee(i,o),o.order=a,i.outbox.push(o),we(i,o)}}function Ti(i){
i.link=void 0;for(let e of i.outbox)e.state==="sending"&&(e.maybe=!0,we(i,e))}var Rn=i=>!i.reason&&(i.state==="queued"||
i.state==="unknown");function qn(i){let{maxAttempts:e=0,maxAgeMillis:t=0}=i.config;for(let n of i.outbox.filter(Rn)){let s=n.
sinceMillis+t;e>0&&n.attempts>=e||t>0&&i.now>=s?_t(i,n,"GAVE_UP"):t>0&&i.wakeAt(s)}}function Nn(i){let e=i.link.outboxPausedUntil;
if(e!==void 0&&i.now<e)return i.wakeAt(e);let t=i.outbox.filter(n=>n.state==="sending");for(let n of i.outbox){let s=i.timelines.
get(n.timeline),r=s.doubt!==M.NoDoubt&&!s.refused&&!s.left;if(!Rn(n)||r||t.some(a=>a.timeline===s.id))continue;if(n.kind===
"leave"&&!i.gateway.modern){_t(i,n,"UNSUPPORTED");continue}let o=t.reduce((a,d)=>a+Ue(d.payload),Ue(n.payload));if(t.length>=
yr||t.length>0&&o>wr)return;t.push(n),n.attempts++,ye(i,n,"sending"),E(i,"outbox",xr(i,n),a=>Sr(i,n,a))}}function xr(i,e){
if(e.kind==="leave")return{set_participants:{timeline:e.timeline,remove:[i.config.user]}};let t={timeline:e.timeline,message_id:e.
id,sender:i.reader},n={type:e.type,payload:e.payload,attributes:e.attributes};if(e.kind==="append")return{append:{...t,...n,
client_time:e.clientTime||void 0,fan_out:{recipients:!0}}};let s=e.kind==="edit"?{content:n}:{redact:!0},r=e.expectedRevision!==
void 0&&{expected_revision:String(e.expectedRevision)};return{revise:{...t,seq_id:String(e.target),...s,...r}}}function Sr(i,e,{
append:t,revise:n,set_participants:s,problem:r}){if(e.state!=="sending")return;let o=g(t??n);if(s)ye(i,e,"sent"),ee(i,e);else if(o>
0){let a=i.change(e.timeline);e.seqId=o,a.announced=Math.max(a.announced,o),ye(i,e,"sent"),qe(i,a)}else J(r)?(e.maybe||=
r?.retry_after_millis===void 0||r.title==="OUTCOME_UNKNOWN",vn(i,r),we(i,e)):(e.maybe&&=r?.title!=="MESSAGE_ID_CONFLICT"&&
r?.title!==Ct,r?.detail&&(e.detail=r.detail),_t(i,e,r?.title??""))}var Ln=64,Mi={with_previews:!0,max_bytes:262144};function Fn(i,e){g(e.newest)<e.floor&&(e.newest=void 0),e.newest!==e.saved?.
newest&&(e.newest?i.batch.puts.set(Ge(e.id),JSON.stringify(e.newest)):i.deleteKey(Ge(e.id)))}var jn=(i,e)=>JSON.stringify(
i)===JSON.stringify(e);async function Bn(i,e,t){if(!t.preview)return;let n=t.preview.newest??void 0,s=Object.keys(t.preview.
attributes??{}).length>0?t.preview.attributes:void 0;jn(e.attributes,s)||(e.attributes=s),e.unseen=e.overtaken||l(t.last_seq_id)<
e.complete,!e.unseen&&(e.previewed=l(t.last_seq_id),e.activityMillis=Math.max(e.activityMillis,Y(n?.server_time)),jn(e.newest,
n)||(e.newest=n),await Un(i,e,t))}function Je(i){i.newest=void 0,i.unseen=!0,i.stale=!0}var Qe=i=>i.gateway.modern&&i.gateway.
previews>0;function Pi(i,e){i.gateway.modern||l(e.cursors?.[0]?.first_seq_id)===0||(i.gateway.modern=!0,i.link.listed=!1)}var Hn=(i,e)=>!!i.config.maxBehind&&(i.isConversation(e.id)||e.id===i.inbox);function Ye(i,e,t){return Hn(i,e)&&!_(e)&&t-
e.complete>i.config.maxBehind}function $n(i,e){return e.priority===T.Background||e.subscribed||e.probed||i.isFeed(e.id)?
!1:e.complete===0||!!e.joinedMillis||Hn(i,e)}async function Gn(i,e){i.emit({kind:"skipped",timeline:e.id,from:e.complete+
1,to:e.announced}),e.id===i.inbox?je(i,!0):(i.drop(e,y(1)),e.stale||=e.counted<e.announced,e.previewed<e.announced&&Je(e)),
e.turn++,e.wanted=[],Ne(i,e),await Oi(i,e,e.announced)}async function Oi(i,e,t){t>e.complete&&(e.complete=t,e.delivered=
t,e.consumed=t,e.announced=Math.max(e.announced,t),e.counted=Math.max(e.counted,t),e.digest="",qe(i,e)),await te(i,e)}function Kn(i,e,t){return Ve(t)&&!t.revision?.redacted&&!t.source?.gone&&g(t)>e.read&&he(t.sender)!==i.config.user}function Wn(i,e,t){
let n=g(t);if(!(n<=e.counted||i.isFeed(e.id))){if(n!==e.counted+1||t.revises?.redacted){e.uncounted=!0;return}Kn(i,e,t)&&
e.unread++,e.counted=n}}async function Ei(i,e,t){let n=y(Math.max(e.read+1,e.floor),t);if(wt(e.intervals,n))return(await i.
read(e,n)).filter(s=>Kn(i,e,s)).length}async function zn(i,e){if(!e.uncounted||i.isFeed(e.id))return;let t=Math.max(e.complete,
e.counted),n=await Ei(i,e,t);n===void 0?e.stale=!0:(e.unread=n,e.counted=t),e.uncounted=!1}var It=400;async function Vn(i,e,t,n=0){let s=l(t.last_seq_id);if(!e.left&&(e.probed=!0,s<n&&j(e),e.joinedMillis&&i.hasWholeInbox()&&
await Xe(i,e,Xn(e,t)),!_(e))){if(i.isFeed(e.id)){await L(i,e,l(t.first_seq_id)),Ye(i,e,s)&&(e.announced=Math.max(e.announced,
s));return}e.announced=Math.max(e.announced,s),(e.activityMillis===0||Ye(i,e,s))&&(e.activityMillis=Y(t.last_server_time)),
await Bn(i,e,t),e.left||await Tr(i,e,t)}}async function Tr(i,e,t){let n=l(t.last_seq_id),s=l(t.read_seq_id),r=Math.max(l(
t.first_seq_id),l(t.floor_seq_id));!e.overtaken&&e.readAcked>=e.read&&s<e.read&&(e.read=e.readAcked=s),!e.overtaken&&e.role&&
!e.cleared&&r>0&&(e.floor=Math.min(e.floor,r));let o=s<e.read||!!e.rewound||!!e.cleared;if(e.stale=e.overtaken||n<e.complete||
o&&!e.unackable,await ki(i,e,s,r),e.stale)return;let a=await Ei(i,e,n);a!==void 0&&a!==l(t.unread)&&!e.unackable&&j(e),e.
unread=l(t.unread),e.counted=n,e.uncounted=!1}function Jn(i){for(let e of i)e.overtaken=!1;return new Map(i.map(e=>[e.id,
e.announced]))}function Qn(i){let e=i.link;e.pageToken||(e.listed=!0,e.unlisted=Jn([...i.timelines.values()]));let t=Qe(
i)&&Mi,n={reader:i.config.user,page_size:It,page_token:e.pageToken,...t};e.pageToken="",E(i,"count",{list_cursors:n},async({
list_cursors:s,problem:r})=>{if(!s)return e.listed=!1,Yn(i,n,r);et(i,s.history),Pi(i,s);for(let o of s.cursors??[])await Mr(
i,o);e.pageToken=s.next_page_token??"",e.pageToken||Pr(i)})}async function Mr(i,e){let t=e.timeline??"",n=i.link.unlisted.
get(t);i.link.unlisted.delete(t);let s=i.change(t);if(!(!s&&n!==void 0)){if(s??=await i.create(t,l(e.last_seq_id)),s.left){
if(s.overtaken)return;Ze(i,s),s.overtaken=!1}s.listed=!0,await Vn(i,s,e,n)}}function Pr(i){for(let e of i.link.unlisted.
keys()){let t=i.change(e);!t||t.left||i.isFeed(e)||(t.stale=!0,!(t.role&&t.overtaken)&&(t.listed=!1,(t.role||i.account.missed&&
i.isConversation(e)&&t.announced>0)&&(t.unaccounted=!0,t.unseen=!0,t.refused=!1)))}i.link.listed&&je(i,!1)}function Yn(i,e,t){
if(!e.with_previews||t?.title!=="INVALID_ARGUMENT")return U(i,t);i.gateway.previews=Math.floor(((e.timelines?.length??0)+
2)/4)}function Ai(i,e){let t=i.link,n=e.slice(0,It),s=t.greeted&&Qe(i),r=s&&n[0].unseen;s&&(n=n.filter(c=>c.unseen===r)),
r&&(n=n.slice(0,i.gateway.previews));let o=Jn(n),a=Ce(n),d={reader:i.config.user,timelines:[...o.keys()],...r&&Mi};E(i,"\
count",{list_cursors:d},async({list_cursors:c,problem:v})=>{if(!c)return Yn(i,d,v);et(i,c.history),Pi(i,c),t.greeted=!0;
for(let f of c.cursors??[])a(f.timeline)&&await Vn(i,i.change(f.timeline),f,o.get(f.timeline));for(let{timeline:f}of c.failed??
[])a(f)&&await Or(i,i.change(f),o.get(f))})}async function Or(i,e,t){e.probed=!0,await Xe(i,e,0),t>0||e.unaccounted?j(e):
e.stale=!1}var Er={quiet:100,age:1e3},Ar={quiet:500,age:5e3},Cr=256,Dr=64,_r=1e3,Ir=["SYNC_PRIORITY_LOW","SYNC_PRIORITY_NORMAL","SY\
NC_PRIORITY_HIGH"];function Ci(i){return i.wanted.length>0&&(i.wanted=i.intervals.reduce(de,i.wanted)),i.wanted}function Rr(i){
let e=Ci(i),t=i.complete+1;for(let[n,{derived:s}]of[...i.parked].sort(([r],[o])=>r-o))s||(e=N(e,y(t,n-1)),t=n+1);return N(
e,y(t,i.announced)).slice(0,Dr)}function qr(i){let{quiet:e,age:t}=i.priority===T.OnScreen?Er:Ar;return i.wanted.length>0?
V:Math.min(i.lastPush+e,i.holeSince+t)}function Zn(i,e){let t=e.reduce((o,a)=>Math.min(o,qr(a)),1/0);if(i.now<t)return i.
wakeAt(t);let n=e.slice(0,Cr),s=n.map(o=>{let a=Rr(o);return o.revised=void 0,{timeline:o.id,after_seq_id:String(a[0].first-
1),priority:Ir[o.priority],only:a.map(d=>({first:String(d.first),last:String(d.last)}))}});i.stats.pulls++;let r=Ce(n);E(
i,"pull",{sync:{reader:i.config.user,limit:_r,have:s}},({sync:o,problem:a})=>{if(o)return Nr(i,n,r,o);let d=n.find(({id:c})=>c===
a?.metadata?.timeline);if(!d)return U(i,a);r(d.id)&&(d.refused=_e(i,i.change(d.id),a))})}async function Nr(i,e,t,n){et(i,
n.history);let s=new Map(n.timelines?.map(r=>[r.timeline?.timeline,r]));for(let r of e){if(!t(r.id))continue;let o=s.get(
r.id),a=i.change(r.id).floor;if(_(r))continue;await L(i,r,Math.max(l(o?.timeline?.first_seq_id),l(o?.cursor?.floor_seq_id)));
let d=o?.messages??[];await es(i,r,d,o?.previous_digest);for(let c of d)await Rt(i,r,{message:c});d.length===0&&r.floor===
a&&!(o??n).has_more&&j(r)}}async function ts(i,e){let t=[{seq_id:String(e.complete+1),digest:await $e(e.id)}],n=e.intervals[0]?.first??1/0;for(let a=0;g(
t[0])>n;a=Math.max(1,2*a)){let d=await i.get(e,Math.max(e.complete-a,n));d&&t.unshift({seq_id:d.seq_id,digest:d.digest})}
let{announced:s,complete:r,turn:o}=e;E(i,"verify",{verify:{timeline:e.id,points:t}},async a=>{if(!(e.turn!==o||i.change(
e.id).complete!==r)&&!(a.problem?.title==="PERMISSION_DENIED"&&await _i(i,e))){if(a.problem?.title==="TIMELINE_NOT_FOUND")
await Lr(i,e,s);else if(a.problem?.title==="MESSAGE_NOT_FOUND")await L(i,e,e.complete+2);else if(a.verify)await jr(i,e,a.
verify,s);else return void(e.refused=_e(i,e,a.problem));e.doubt=M.NoDoubt,await te(i,e)}})}async function jr(i,e,t,n){if(e.
fromNow)return;let s=l(t.timeline?.first_seq_id),r=l(t.timeline?.last_seq_id),o=l(t.equal_to_seq_id),a=l(t.differs_at_seq_id);
if(a>0&&a<=e.complete||r<e.complete){let d=D(e.intervals,e.complete),c=Math.min(Math.max(o,d?d.first-1:e.complete),r);i.
stats.differences++,i.emit({kind:"diverged",timeline:e.id,from:e.complete,to:c});let v=await ss(i,e,Math.max(o+1,s));await rs(
i,e,o,c),Si(i,e,o,v)}e.complete>0&&!D(e.intervals,e.complete)&&(e.digest=""),e.doubt===M.Restored&&(ie(i,e),await ns(i,e,
e.complete),Je(e),e.hiddenAsked=!1,e.hiding||(e.hiddenAt=void 0),e.read=Math.min(e.read,e.complete),e.readAcked=e.delivered=
0,e.floor=Math.min(e.floor,Math.max(1,s)),is(i,e)),e.announced===n&&(ie(i,e),e.announced=e.complete),e.announced=Math.max(
e.announced,r),await L(i,e,s)}function is(i,e){e.counted=e.complete,e.uncounted=!0,e.stale=e.id!==i.inbox,e.subscribed=e.
unackable=!1}async function Lr(i,e,t){e.complete===0&&e.role&&i.emit({kind:"deleted",timeline:e.id,from:0}),await Di(i,e,
t),e.role&&await tt(i,e)}async function Di(i,e,t){e.complete>0&&i.emit({kind:"deleted",timeline:e.id,from:e.complete});let n=e.
announced;for(let r of["rewound","hiding","hiddenAt","joinedMillis","attributes"])e[r]=void 0;let s=e.doubt===M.Restored?
await ss(i,e,1):[];await rs(i,e,0,0),Si(i,e,0,s,"TIMELINE_NOT_FOUND"),e.floor=1,e.stale=e.listed=!1,n!==t&&(e.announced=
n)}async function ns(i,e,t){if(e.id!==i.inbox)for(let n of await i.read(e,y(1))){if(n.source||g(n.revision)<=t)continue;
let s=y(g(n),g(n));i.drop(e,s),e.wanted=N(e.wanted,s)}}async function ss(i,e,t){return(await i.read(e,y(t))).filter(n=>!n.
source&&!n.revises&&!n.revision&&n.sender===i.reader)}async function rs(i,e,t,n){i.drop(e,y(t+1)),await ns(i,e,t),Je(e),
(e.cleared??0)>n+1&&(e.cleared=void 0),(e.hiddenAt??0)>n+1&&(e.hiddenAt=void 0,e.hiding=void 0),ie(i,e),e.complete=e.announced=
n,e.digest=n===0?await $e(e.id):(await i.get(e,n))?.digest??"";for(let s of["read","readAcked","delivered","consumed"])e[s]=
Math.min(e[s],n);e.floor=Math.min(e.floor,n+1),e.wanted=de(e.wanted,y(n+1)),is(i,e)}var Fr=200,Br=256;function Ur(i){let e=new Map;for(let t of[...i.pending].sort((n,s)=>s.priority-n.priority||pe(n.id,s.id))){
let n=!1,s=(c,v)=>{!v||t.refused||t.left||(n=!0,e.has(c)||e.set(c,[]),e.get(c).push(t))},r=t.doubt===M.NoDoubt;s("verify",
!r);let o=$n(i,t);s("subscribe",r&&t.priority>T.Background&&!t.subscribed&&!t.unfollowable&&!o),s("unsubscribe",t.priority===
T.Background&&t.subscribed);let a=r&&(o||t.stale&&!wi(t)||!!t.joinedMillis);n||=a,s("count",a&&(!t.joinedMillis||i.hasWholeInbox())),
s("pull",!_(t)&&(t.announced>t.complete||Ci(t).length>0));let d=t.id!==be||!!i.config.withoutPushes;s("ack stored",d&&!_(
t)&&!t.unackable&&t.complete>t.delivered),s("ack read",r&&wi(t)),s("hide",r&&!t.unackable&&!!t.hiding&&!t.cleared),s("as\
k hidden",!_(t)&&!t.stale&&On(t,Qe(i))),n||i.pending.delete(t)}return e}async function os(i){let e=i.link;if(i.now<e.pausedUntil)
return i.wakeAt(e.pausedUntil);if(!e.greeted){e.busy.has("count")||Ai(i,[i.timelines.get(i.inbox)]);return}let t=Ur(i),n=(s,r,o=s)=>t.
has(o)&&!e.busy.has(s)&&r(i,t.get(o));n("subscribe",Hr),e.busy.has("unsubscribe")||$r(i,t.get("unsubscribe")?.[0]),n("co\
unt",Ai),await n("verify",(s,[r])=>ts(s,r)),n("pull",Zn),Nn(i),n("ack read",(s,r)=>Dt(s,"ack read",r)),n("ack read",(s,r)=>Dt(
s,"hide",r),"hide"),n("count",(s,r)=>En(s,r.slice(0,It)),"ask hidden"),n("ack stored",(s,r)=>Gr(s)&&Dt(s,"ack stored",r)),
e.live&&!e.busy.has("count")&&(!e.listed||e.pageToken)&&Qn(i)}function Hr(i,e){let t=e.slice(0,Br),n=t.map(s=>(s.subscribed=
!0,{timeline:s.id,after_seq_id:String(s.complete),newest:s.fromNow,digest:s.complete?s.digest:""}));E(i,"subscribe",{subscribe:{
timelines:n}},s=>{if(!s.done){U(i,s.problem);for(let r of t)r.subscribed=!1,i.change(r.id)}})}function Ne(i,e){e.subscribed&&
i.link&&i.gateway.unfollowed.push(e.id),e.subscribed=!1}function $r(i,e){let t=i.gateway;t.unfollowed=t.unfollowed.filter(
n=>!i.timelines.get(n)?.subscribed),t.unfollowed.length===0&&e&&Ne(i,e),t.unfollowed.length>0&&E(i,"unsubscribe",{unsubscribe:t.
unfollowed.shift()},()=>{})}function Gr(i){let e=i.link;return e.ackAt??=i.now+Fr,i.now<e.ackAt?(i.wakeAt(e.ackAt),!1):(e.
ackAt=void 0,!0)}function I(i,e,t){if(!i)throw new x("INVALID_ARGUMENT",`${e} ${t}`)}function Ii(i,e,t){I(typeof e=="string"&&!/\p{Cs}/u.
test(e),i,"must be valid Unicode"),I(z(e).length<=t,i,`must have at most ${t} bytes`)}function it(i,e,t){I(/^\P{Cc}+$/u.
test(e),i,"must not be empty, or contain control characters"),Ii(i,e,t)}var Ri=i=>it("timeline",i,320),as=i=>/^[^\p{Cc}\p{Cs}]+$/u.
test(i)&&z(i).length<=320;function $(i,e){I(Number.isSafeInteger(e)&&e>=0,i,"must be a whole number, and not negative")}
function ds({user:i,device:e,maxBehind:t=0}){it("user",i,255),I(!/#|^_|^role:/.test(i),"user",'must not contain "#", or \
begin with "_" or "role:"'),it("device",e,64),it("user#device",`${i}#${e}`,255),$("maxBehind",t)}function cs(i){let{kind:e,
id:t,timeline:n,target:s=0,type:r,payload:o,attributes:a,clientTime:d,expectedRevision:c}=i;Ri(n),it("message_id",t,255),
Ii("type",r??"",255),I(Ue(o??"")<=262144,"payload","must have at most 256 KiB");let v=Object.entries(a??{}).flat();for(let W of[
...v,v.join("")])Ii("attributes",W,4096);I(a?.[""]===void 0,"attributes","must not have an empty key"),I(!d||/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{1,9})?(Z|[+-]\d\d:\d\d)$/.
test(d)&&!isNaN(Date.parse(d)),"client_time","must be in RFC 3339"),$("target",s);let w=e==="edit"||e==="recall",K=w?s>0:
(e==="append"||e==="leave")&&s===0;I(K,"kind","must be append or leave without a target, or edit or recall with one"),c!==
void 0&&(I(w,"expectedRevision","goes with an edit or a recall only"),$("expectedRevision",c))}var Kr=100;function qt(i,e){return e.type==="tidemark.participation"&&e.timeline===i.inbox&&!e.source&&!e.sender}async function ls(i,e){
let{timeline:t="",event:n}=e.attributes??{};if(!as(t)||i.isFeed(t))return;let s=i.change(t);if(n==="joined"||n==="change\
d")await Wr(i,n,e,s);else if(n==="removed")s?.left||i.emit({kind:"left",timeline:t}),s&&await tt(i,s);else if(n==="delet\
ed"){if((!s||s.complete===0&&!s.left)&&i.emit({kind:"deleted",timeline:t,from:0}),!s)return;await Di(i,s,s.announced),await tt(
i,s)}}async function Wr(i,e,t,n){let{timeline:s="",role:r,first_seq_id:o=""}=t.attributes??{},a=Math.max(1,/^\d{1,15}$/.
test(o)?l(o):0);n||(n=await i.create(s,a-1),n.floor=a,n.joinedMillis=Y(t.server_time)),Ze(i,n),n.role=r,n.listed=!0,i.emit(
{kind:e,timeline:s,role:n.role,to:a}),await L(i,n,a)}async function Xe(i,e,t){e.joinedMillis&&(e.joinedMillis=void 0,await Oi(
i,e,t))}function Xn(i,e){let t=l(e.last_seq_id);return Y(e.last_server_time)<i.joinedMillis?t:Math.max(0,t-Kr)}function us(i,e){
Ne(i,e),e.turn++,Object.assign(e,We),e.overtaken=!0}function Ze(i,e){us(i,e),e.left=void 0,e.stale=!0,e.unseen=!0}async function tt(i,e){
e.doubt===M.Suspected&&(e.doubt=M.NoDoubt),e.joinedMillis=void 0,await te(i,e),us(i,e),e.left=!0,e.listed=!1,e.role=void 0,
e.rewound=void 0,e.cleared=void 0,e.hiding=void 0}function ms(i,e){ie(i,e),e.announced=e.complete,e.wanted=[],e.unread=0,
e.stale=!1;for(let t of i.outbox)t.timeline===e.id&&t.state==="sent"&&ee(i,t)}async function Un(i,e,t){let n=String(t.preview?.
role??"").replace("PARTICIPANT_ROLE_","").toLowerCase(),s=n&&n!=="unspecified"?n:void 0;if(s===e.role)return;if(!s)return void await _i(
i,e);let r=e.role?"changed":"joined";e.role=s,i.account.missed&&i.emit({kind:r,timeline:e.id,role:s,to:l(t.first_seq_id)})}
async function _i(i,e){return e.unaccounted?(i.emit({kind:"left",timeline:e.id}),await tt(i,e),!0):!1}function je(i,e){e&&
i.link&&(i.link.listed=!1),!!i.account.missed!==e&&(i.account.missed=e,i.batch.puts.set(X,JSON.stringify(i.account)))}function fs(i,e,t){
if(e.subscribed=!1,!e.left){if(e.role&&!e.resubscribed&&t.title==="PERMISSION_DENIED"){e.resubscribed=!0;return}e.unfollowable=
_e(i,e,t),i.link.live||=e.unfollowable&&e.id===i.inbox}}function hs(i,e){for(let t of i.outbox)t.timeline===e.id&&(t.state===
"sending"&&(t.state="unknown"),ee(i,t));i.drop(e,y(1)),ie(i,e),Ne(i,e),e.turn++,i.deleteKey(kt(e.id)),i.deleteKey(Ge(e.id)),
i.timelines.delete(e.id),i.pending.delete(e)}var zr=1024;async function ps(i,e){let t=e.head??e.caught_up??e.trimmed;if(e.messages)for(let n of e.messages.messages??
[]){let s=qi(i,n.timeline);s&&await Rt(i,s,{message:n})}else if(t){let n=qi(i,t.timeline);n&&await(e.head?Vr:e.caught_up?
Jr:L)(i,n,g(t))}else if(e.ended){let n=qi(i,e.ended.metadata?.timeline);n&&fs(i,n,e.ended)}else e.receipt?await Cn(i,e):
(e.signal||e.presence)&&i.emit({kind:"news",frame:e})}function qi(i,e){let t=i.change(e);return!t&&e!==be&&i.stats.strangers++,
t}function Vr(i,e,t){e.announced=Math.max(e.announced,t),e.id===i.inbox&&(i.link.listed=!1)}async function Jr(i,e,t){e.resubscribed=
!1,e.fromNow&&(e.fromNow=!1,e.complete=e.delivered=e.consumed=t,t>0&&(e.digest=""),await te(i,e)),e.announced=Math.max(e.
announced,t),e.id===i.inbox&&(i.link.live=!0)}async function Rt(i,e,t){let n=g(t.message);if(n<=e.complete)return;if(e.announced=
Math.max(e.announced,n),n===e.complete+1&&!_(e))return await gs(i,e,t),te(i,e);e.lastPush=i.now;let s=e.parked.get(n);(s?
s.derived:i.parked<zr)&&(e.parked.set(n,t),s||i.parked++)}async function te(i,e){for(let t;!_(e)&&(t=e.parked.get(e.complete+
1));)e.parked.delete(e.complete+1),i.parked--,await gs(i,e,t);ie(i,e,e.complete)}function ie(i,e,t=1/0){for(let n of e.parked.
keys())n<=t&&e.parked.delete(n)&&i.parked--}async function gs(i,e,{message:t,derived:n}){if(!(e.digest&&await yt(e.digest,
t))){if(n)return;if(e.digest)return vs(i,e,g(t))}if(e.complete=g(t),e.digest=t.digest??"",i.put(e,t),Wn(i,e,t),await _n(
i,e,t),i.refersToConversation(t))return Qr(i,t);if(gi(t))return bs(i,e,t);if(qt(i,t))return ls(i,t);t.silent||(e.activityMillis=
Math.max(e.activityMillis,Y(t.server_time))),i.emit({kind:"arrived",timeline:e.id,new:t})}function vs(i,e,t){i.stats.differences++,
i.emit({kind:"damaged",timeline:e.id,to:t}),j(e)}async function Qr(i,{source:e={},...t}){let n=i.change(e.timeline),s=!!t.
revises?.redacted,r=Math.max(1,g(e))-1;if(e.gone){n&&!n.left&&g(e)>=n.floor&&j(n);return}if(!n&&s)return;n??=await i.create(
e.timeline,r),n.left&&!s&&Ze(i,n),n.refused=!1,await Xe(i,n,r);let o={...t,timeline:n.id,seq_id:e.seq_id,digest:e.digest};
await Rt(i,n,{message:o,derived:!0}),!(!s||n.doubt===M.Restored||n.complete>=g(o))&&((await i.shown(n,g(t.revises)))?.revision?.
redacted||await bs(i,n,o))}var Yr=(i,e)=>i&&e?Oe(i)===Oe(e):!i&&!e;async function bs(i,e,t){let n=t.revises,s=await i.shown(
e,g(n)),r=D(e.intervals,g(n));!r&&i.link.busy.has("pull")&&(e.revised??=new Set).add(g(n));let o=n.redacted||!(n.superseded||
n.gone||n.compacted);if(!s||!o||l(s.revision?.revision)>l(n.revision))return;let a=l(s.revision?.revision)===l(n.revision);
if(a&&Yr(s.revision?.time,t.server_time))return;let d=ze(s,t);if(d.revision={revision:n.revision,time:t.server_time,seq_id:t.
seq_id,redacted:!!n.redacted,original_content_hash:await Ee(s)},!r)return void(e.newest=d);i.put(e,d),a||i.emit({kind:"r\
evised",timeline:e.id,old:s,new:d})}async function L(i,e,t){if(t<=e.floor)return;i.emit({kind:"trimmed",timeline:e.id,from:e.
floor,to:t});let n=y(1,t-1);i.drop(e,n),e.floor=t,e.wanted=de(e.wanted,n),e.uncounted=e.overtaken=!0,e.complete<n.last&&
(e.id===i.inbox&&!e.fromNow&&je(i,!0),e.complete=n.last,e.announced=Math.max(e.announced,n.last),e.digest="",qe(i,e),await te(
i,e))}async function es(i,e,t,n){let s=[];for(let[r,o]of t.entries()){let a=g(o);if(r>0&&(n=g(t[r-1])===a-1?t[r-1].digest:
""),!(_(e)||!D(e.wanted,a)||D(e.intervals,a)||e.revised?.has(a))){if(!await Xr(i,e,o,n)){vs(i,e,a);break}i.put(e,o),a===
e.complete&&(e.digest=o.digest??""),s=N(s,y(a,a))}}for(let r of s)i.emit({kind:"loaded",timeline:e.id,from:r.first,to:r.
last})}async function Xr(i,e,t,n){let s=await i.get(e,g(t)-1),r=await i.get(e,g(t)+1);return s&&(n=s.digest),(!n||await yt(
n,t))&&(!r||yt(t.digest??"",r))}function et(i,{cluster_id:e="",epoch:t=0}={}){let n=`${e}/${t}`;if(n!==i.account.history){
if(i.account.history){i.emit({kind:"history_changed"});for(let s of i.timelines.keys()){let r=i.change(s);r.doubt=M.Restored,
ie(i,r)}In(i)}i.account.history=n,i.batch.puts.set(X,JSON.stringify(i.account))}}var Nt="tidemark.salt",ys=16,Zr=/^[A-Za-z0-9_-]{22}$/,eo=4096,ws=i=>fe(i).replace(/\+/g,"-").replace(/\//g,"_").replace(
/=/g,"");async function ks(i,e){if(e.kind==="recall"||e.attributes?.[Nt]!==void 0)return e;i.account.saltKey||(i.account.
saltKey=ws(bt(ys)),i.batch.puts.set(X,JSON.stringify(i.account)));let t=await Pe(z(`${i.account.saltKey}
${e.timeline}
${e.id}`)),n={...e.attributes,[Nt]:ws(t.subarray(0,ys))};return z(Object.entries(n).flat().join("")).length>eo?e:{...e,attributes:n}}
function G(i){if(!Zr.test(i.attributes?.[Nt]??""))return i;let e={...i.attributes};return delete e[Nt],{...i,attributes:e}}
function xs(i){return i.kind==="arrived"?{...i,new:G(i.new)}:i.kind==="revised"?{...i,old:G(i.old),new:G(i.new)}:"operat\
ion"in i?{...i,operation:G(i.operation)}:i}var Ni=(i,e)=>!e.revises&&!qt(i,e);async function Ss(i,e,t,n){t=Math.min(t||e.complete,e.complete);let[s,r]=await to(i,e,
t,Math.max(0,n)),o=t+1-s.length,a=r>0&&o>e.floor&&!e.left,d=s.length-(n-r),c=a?Math.max(e.floor,o-Math.max(r,d)):o,v={timeline:e.
saved,messages:s.filter(w=>Ni(i,w)),pending:i.outbox.filter(w=>w.timeline===e.id).map(w=>({...w})),loading:a,older:c>e.floor&&
(!e.left||!!D(e.intervals,c-1))},f=y(c,o-1);return wt(e.intervals.reduce(N,e.wanted),f)?[v]:[v,f]}async function to(i,e,t,n){
let s=D(e.intervals,t)?.first??1/0,r=[],o=0;for(;o<n&&t>=s;){let a=Math.min(Math.max(n-o,r.length-o),t+1-s),d=await i.read(
e,y(t+1-a,t)),c=d.length;for(;c>0&&o<n;)Ve(d[--c])&&o++;r=d.slice(c).concat(r),t-=a}return[r,n-o]}var Ms=Z(""),Ps=Object.keys(Ms),Ts=[...Ps,...gn],jt=class i{failed;#e;constructor(e){this.#e=e}static async open(e,t){ds(
t);let n=await pn(e,`${t.user}#${t.device}`,t.migrations??[]),s=new Mt(t,e,n),r=new Map((await ve(e,"p","q")).map(o=>[o.
timeline,o]));for(let o of await ve(e,"t","u")){if(Ps.some(a=>typeof o[a]!=typeof Ms[a]))throw Ae("a timeline lacks a fi\
eld");r.has(o.id)&&(o.newest=r.get(o.id)),s.timelines.set(o.id,Pt(o,o))}s.outbox=await ve(e,"o","p");for(let o of s.outbox){
if(!s.timelines.has(o.timeline))throw Ae("an operation lacks its timeline");o.state==="sending"&&Object.assign(o,{state:"\
unknown",maybe:!0})}return new i(s)}get inbox(){return this.#e.inbox}isFeed(e){return this.#e.isFeed(e)}isMessage(e){return Ni(
this.#e,e)}stats(){return{...this.#e.stats}}timeline(e){return this.#e.timelines.get(e)?.saved}timelines(){return Array.
from(this.#e.timelines.values(),t=>t.saved).sort((t,n)=>n.activityMillis-t.activityMillis||pe(t.id,n.id))}outbox(){return this.#e.
outbox.map(e=>({...e}))}messages(e,t=y(1)){let n=this.#e.timelines.get(e);return this.#i(async()=>n?this.#e.read(n,t):[])}async window(e,t,n){
let s=this.#e.timelines.get(e)??Pt(Z(e),Z(e));return this.#i(()=>Ss(this.#e,s,t,n))}tick(e){return this.#s(e,()=>{})}connected(e){
return this.#s(e,async t=>{Ti(t),t.link=new Ot,t.gateway={modern:!1,previews:Ln,unfollowed:[]},await ji(t,t.inbox,!0),t.
config.withoutPushes||(await ji(t,t.deviceInbox,!1),await ji(t,be,!0));for(let n of t.timelines.values())Object.assign(n,
We),n.revised=void 0,t.pending.add(n)})}disconnected(e){return this.#s(e,Ti)}receive(e,...t){return this.#s(e,async n=>{
if(n.link)for(let s of t){let r=l(s.id),o=n.link.waiting.get(r);n.link.waiting.delete(r),await(r===0?ps(n,s):o?.(s))}})}async follow(e,t,n){
Ri(t);let s=Object.values(T).includes(n)&&t!==this.inbox;return I(s,"priority","must be 0 to 2, and not be given for the\
 inbox"),this.#s(e,async r=>{let o=r.change(t)??await r.create(t,0);n===T.OnScreen&&o.priority!==n&&(o.stale=!0,o.unseen=
!0),o.probed&&=o.priority>T.Background,o.priority=n,o.refused=o.unfollowable=!1})}async load(e,t,{first:n,last:s}){return $(
"first",n),$("last",s),this.#t(e,t,r=>{r.wanted=N(r.wanted,y(Math.max(n,r.floor),Math.min(s,r.complete)))})}async markRead(e,t,n){
return $("seq",n),this.#t(e,t,s=>{Math.min(n,s.complete)<=s.read||(s.read=Math.min(n,s.complete),s.uncounted=!0)})}async markUnread(e,t,n){
return $("seq",n),I(n>0,"seq","must be the SeqId of the first message that is unread again"),this.#t(e,t,s=>Pn(s,n))}clear(e,t){
return this.#n(e,t,n=>yi(this.#e,n,!1))}hide(e,t){return this.#n(e,t,n=>yi(this.#e,n,!0))}forget(e,t){return this.#n(e,t,
n=>hs(this.#e,n))}markConsumed(e,t,n,s){return this.#t(e,t,r=>{r.consumed===n&&(r.consumed=Math.min(s,r.complete))})}async submit(e,t,{
salted:n=!1}={}){if(cs(t),Re(this.#e,t.timeline,t.id))throw new x("MESSAGE_ID_CONFLICT",`the outbox has ${JSON.stringify(
t.id)} already`);return this.#s(e,async s=>{s.timelines.has(t.timeline)||await s.create(t.timeline,0);let r=t.kind==="ed\
it"?await Sn(s,t):t;xi(s,n&&t.kind!=="leave"?await ks(s,r):r)})}retry(e,t,n){return this.#s(e,async s=>{let r=Re(s,t,n);
r?.reason===Ct&&(r.expectedRevision=await vi(s,r)),delete r?.detail,r?.reason&&we(s,Object.assign(r,{reason:"",attempts:0,
sinceMillis:e}))})}discard(e,t,n){return this.#s(e,s=>{let r=Re(s,t,n);r&&r.state!=="sending"&&ee(s,r)})}#t(e,t,n){return this.#s(
e,s=>{let r=s.change(t);return r&&n(r)})}async#n(e,t,n){return I(!this.isFeed(t),"timeline","must not be one that the de\
vice always follows"),this.#t(e,t,n)}async#i(e){if(this.failed)throw this.failed;try{return await e()}catch(t){throw this.
failed=R(t,"STORE")}}#s(e,t){let n=this.#e;return this.#i(async()=>{n.now=e,n.out={frames:[],events:[],changed:[]},n.batch=
{deletes:[],puts:new Map},await t(n);for(let s of[...n.touched].sort((r,o)=>pe(r.id,o.id)))await io(n,s);qn(n),n.link&&await os(
n);for(let[s,r]of n.written)for(let[o,a]of r)n.batch.puts.set(ge(s,o),JSON.stringify(a));return n.touched.clear(),n.written.
clear(),n.batch.puts.size+n.batch.deletes.length>0&&await n.store.commit(n.batch),n.out})}};async function ji(i,e,t){i.timelines.
has(e)||((await i.create(e,0)).fromNow=t),i.timelines.get(e).priority===T.Background&&(i.change(e).priority=T.Followed)}
async function io(i,e){if(i.out.changed.push(e.id),!i.timelines.has(e.id))return;!e.left&&Ye(i,e,e.announced)&&await Gn(
i,e),Fn(i,e),await zn(i,e),e.left&&ms(i,e),e.stale&&=!i.isFeed(e.id),e.hidden=(e.hiddenAt??0)>=e.floor&&!e.newest&&e.unread===
0||void 0;let t=e.saved?.unread??0;if(e.unread!==t&&i.emit({kind:"unread",timeline:e.id,from:t,to:e.unread}),e.announced<=
e.complete?e.holeSince=V:e.holeSince===V&&(e.holeSince=e.lastPush=i.now),Ts.some(n=>e[n]!==e.saved?.[n])){let n=Ts.filter(
s=>e[s]!==void 0);e.saved=Object.fromEntries(n.map(s=>[s,e[s]])),i.batch.puts.set(kt(e.id),JSON.stringify({...e.saved,newest:void 0}))}
i.pending.add(e)}var no=256,so=256,Le=class i{constructor(e,t){this.options=e;this.#e=t,this.#t=new At(e,{connected:n=>this.#b((s,r)=>(this.#c=
n,s.connected(r))),frame:n=>this.#y(n),disconnected:()=>{this.#d=void 0,this.#b((n,s)=>n.disconnected(s))},statusChanged:()=>this.#k(
n=>n.of==="status")}),this.#b((n,s)=>n.tick(s))}options;#e;#t;#n=new Set;#i=new Map;#s=new Set;#r=Promise.resolve();#o;#c;#d;#a;#l=0;#u=0;static async open(e){
await un();let t=await jt.open(e.store,e).catch(n=>Promise.reject(R(n,"STORE")));return new i(e,t)}get clockOffset(){return this.#t.
status.clockOffset}#h={submit:e=>this.#m((t,n)=>t.submit(n,e,{salted:!0})),retry:(e,t)=>this.#m((n,s)=>n.retry(s,e,t)),discard:(e,t)=>this.#m(
(n,s)=>n.discard(s,e,t)),follow:(e,t)=>this.#m((n,s)=>n.follow(s,e,t)),load:(e,t)=>this.#m((n,s)=>n.load(s,e,t)),markRead:(e,t)=>this.#m(
(n,s)=>n.markRead(s,e,t)),markUnread:(e,t)=>this.#m((n,s)=>n.markUnread(s,e,t)),clear:e=>this.#m((t,n)=>t.clear(n,e)),hide:e=>this.#m(
(t,n)=>t.hide(n,e)),forget:e=>this.#m((t,n)=>t.forget(n,e)),watch:async(e,t)=>this.#t.watch({presence:e,receipts:t}),call:e=>this.#t.
call(e),setOnline:async e=>this.#t.setOnline(e),stats:async()=>this.#e.stats(),messages:(e,t)=>this.#g(()=>this.#e.messages(
e,t)).then(n=>n.filter(s=>this.#e.isMessage(s)).map(G)),logout:()=>this.close().then(()=>St(this.options.store))};run(e,...t){
return this.#h[e](...t)}observe(e,t){let n={query:e,observer:t,due:!1};return this.#n.add(n),this.#T(n),()=>{this.#n.delete(
n)}}consume(e,t){this.#i.set(e,t),this.#g(async()=>this.#e.timelines().forEach(n=>this.#w(n.id))).catch(nt)}close(){return this.#g(
async()=>this.#p(me())).catch(nt)}#p(e){this.#o??=e,clearTimeout(this.#a),this.#t.fail(e)}#f(){return this.#u=Math.max(this.#u,
this.#l-Date.now()),this.#l=Date.now()+this.#u}#g(e){let t=this.#r.then(()=>this.#o?Promise.reject(this.#o):e());return this.#r=
t.catch(()=>this.#e.failed&&this.#p(this.#e.failed)),t}#m(e){return this.#g(async()=>this.#v(await e(this.#e,this.#f())))}#b(e){
this.#m(e).catch(nt)}#y(e){if(this.#d&&this.#d.length<no)return void this.#d.push(e);let t=this.#d=[e];this.#b((n,s)=>(this.#d===
t&&(this.#d=void 0),n.receive(s,...t)))}#v({frames:e,events:t,changed:n,wake:s}){if(clearTimeout(this.#a),s!==void 0){let a=Math.
min(Math.max(0,s-this.#f()),2147483647);this.#a=setTimeout(()=>this.#b((d,c)=>d.tick(c)),a)}for(let a of e)this.#c.send(
a);let r=new Set(t.flatMap(a=>"operation"in a?[a.timeline]:[]));this.#k(a=>a.of==="window"?n.includes(a.timeline)||r.has(
a.timeline):a.of==="outbox"?r.size>0:a.of==="timelines"&&n.length>0);let{onEvent:o}=this.options;if(o)for(let a of t)queueMicrotask(
()=>o(xs(a)));for(let a of n)this.#w(a)}#k(e){for(let t of this.#n)e(t.query)&&this.#T(t)}#T(e){if(e.due)return;e.due=!0;
let t=n=>queueMicrotask(()=>this.#n.has(e)&&e.observer(n()));if(e.query.of==="status")return t(()=>(e.due=!1,this.#t.status));
this.#g(async()=>{e.due=!1;let n=this.#n.has(e)&&await this.#x(e.query);t(()=>n)}).catch(nt)}async#x(e){let t=this.#e;if(e.
of==="outbox")return t.outbox().map(G);if(e.of!=="window")return t.timelines().filter(d=>!d.hidden&&!t.isFeed(d.id)).map(
Os);let[n,s]=await t.window(e.timeline,e.last,e.count);s&&this.#v(await t.load(this.#f(),e.timeline,s));let{timeline:r,messages:o,
pending:a}=n;return{...n,timeline:Os(r),messages:o.map(G),pending:a.map(G)}}#w(e){for(let[t,n]of this.#i){let s=this.#e.
timeline(e);!s||!e.startsWith(t)||s.consumed>=s.complete||this.#s.has(e)||(this.#s.add(e),this.#S(e,n).catch(nt))}}async#S(e,t){
let[n,s,r]=await this.#g(async()=>{let o=this.#e.timeline(e)??Z(e),a=Math.min(Math.max(o.consumed,o.floor-1)+so,o.complete);
return[o.consumed,a,await this.#e.messages(e,y(o.consumed+1,a))]});for(let o of r)for(;!this.#o&&!await ro(t,o);)await new Promise(
a=>setTimeout(a,De));await this.#m((o,a)=>(this.#s.delete(e),o.markConsumed(a,e,n,s)))}};function Os(i){let e=i.newest&&
G(i.newest);return e===i.newest?i:{...i,newest:e}}function nt(){}async function ro(i,e){try{return await i(G(e)),!0}catch{
return!1}}var Lt=class i{inbox;settings;#e;constructor(e,t){this.inbox="inbox/"+e,this.settings="settings/"+e,this.#e=t}static async open(e){
return new i(e.user,await Le.open(e))}send(e,t){return this.submit({...t,kind:"append",timeline:e})}edit(e,t,n){return this.
submit({...n,kind:"edit",timeline:e,target:t})}recall(e,t){return this.submit({kind:"recall",timeline:e,target:t})}leave(e){
return this.submit({kind:"leave",timeline:e})}set(e,t){return this.send(this.settings,{type:e,payload:t})}async submit(e){
let t=e.id||Me(),n=e.kind==="append"?new Date(Date.now()+this.#e.clockOffset).toISOString():"",s=fe(e.payload??""),r=e.silent?
{[Tt]:"",...e.attributes}:e.attributes;return await this.#e.run("submit",{...e,id:t,payload:s,attributes:r,clientTime:e.
clientTime||n}),t}retry(e,t){return this.#e.run("retry",e,t)}discard(e,t){return this.#e.run("discard",e,t)}follow(e,t){
return this.#e.run("follow",e,t)}load(e,t){return this.#e.run("load",e,t)}markRead(e,t){return this.#e.run("markRead",e,
t)}markUnread(e,t){return this.#e.run("markUnread",e,t)}clear(e){return this.#e.run("clear",e)}hide(e){return this.#e.run(
"hide",e)}forget(e){return this.#e.run("forget",e)}watch(e,t){return this.#e.run("watch",e,t)}call(e){return this.#e.run(
"call",e)}setOnline(e){return this.#e.run("setOnline",e)}stats(){return this.#e.run("stats")}messages(e,t){return this.#e.
run("messages",e,t)}status(e){return this.#e.observe({of:"status"},e)}outbox(e){return this.#e.observe({of:"outbox"},e)}timelines(e){
return this.#e.observe({of:"timelines"},e)}window(e,t,n,s){return $("last",t),$("count",n),this.#e.observe({of:"window",
timeline:e,last:t,count:n},s)}consume(e,t){this.#e.consume(e,t)}close(){return this.#e.close()}logout(){return this.#e.run(
"logout")}};function Ft(i){return new Promise(e=>i.aborted?e(0):i.addEventListener("abort",e))}var Bt=class{constructor(e,t,n,s){this.
name=e;this.fenced=t;this.ended=n;this.hold=s;this.#s=e+`
fenced`,this.#r=e+`
term `;let r={signal:n};n.addEventListener("abort",()=>this.#e.abort()),globalThis.document?.addEventListener("freeze",()=>this.#o(
!0),r),globalThis.document?.addEventListener("resume",()=>this.#o(!1),r),globalThis.addEventListener?.("pagehide",o=>o.persisted&&
this.#o(!0),r),globalThis.addEventListener?.("pageshow",()=>this.#o(!1),r)}name;fenced;ended;hold;#e=new AbortController;#t=!1;#n=!1;#i=Promise.
resolve();#s;#r;run(){let e=()=>this.#c().finally(()=>this.#i);return this.fenced?navigator.locks.request(this.#s,{mode:"\
shared"},e):e()}async takeOver(e){let{held:t=[]}=await navigator.locks.query(),n=t.find(r=>r.name===this.name)?.clientId;
!(this.fenced&&t.some(r=>r.name===this.#s&&r.clientId===n))||this.#t||!e()||(this.#n=!0,this.#e.abort())}#o(e){e!==this.#t&&
(this.#t=e,this.#e.abort())}async#c(){for(;!this.ended.aborted;){let e=this.#e=new AbortController,t=this.#n?{steal:!0}:
{signal:e.signal};this.#n=!1;try{this.#t?await Ft(e.signal):await navigator.locks.request(this.name,t,()=>this.#d(e))}catch(n){
if(n.name!=="AbortError")throw n}finally{e.abort()}}}async#d(e){if(e.signal.aborted)return;let t=Me(),n=navigator.locks.
request(this.#r+t,async()=>{let{held:s=[]}=await navigator.locks.query(),o=s.filter(a=>a.name.startsWith(this.#r)).map(a=>a.
name.slice(this.#r.length)).filter(a=>a!==t);e.signal.aborted||await this.hold({id:t,rivals:o,over:e.signal,end:()=>e.abort()})});
this.#i=Promise.allSettled([this.#i,n]),await Promise.race([Ft(e.signal),n]),this.fenced&&this.#t||await n}};var oo=5e3,Ut=class{constructor(e,t){this.host=e;this.term=t}host;term;#e=new Map;#t=[];#n;#i=Promise.resolve();async run(){
let{id:e,over:t}=this.term,n;this.#r();try{n=await this.host.openStore();let o=d=>this.#s({is:"event",from:e,event:d}),a=this.#n=
await Le.open({...this.host.options,store:n,onEvent:o});a.observe({of:"status"},({phase:d,error:c})=>{d==="failed"&&c.reason!==
"CLOSED"&&this.#o(c)}),this.host.consumers.forEach((d,c)=>a.consume(c,d)),this.#r()}catch(o){this.#o(Fe(o))}await Ft(t),
this.host.say({is:"resigned",from:e}),await Promise.all([this.#n?.close(),this.#n?.run("setOnline",!1)]),n?.close?.();let s=new AbortController,
r=setTimeout(()=>s.abort(),oo);await Promise.allSettled(this.#t.map(o=>this.#l(o,s.signal,()=>{}))),clearTimeout(r)}consume(e,t){
this.#n?.consume(e,t)}hear(e){if(!(this.term.over.aborted||e.to&&e.to!==this.term.id))switch(e.is){case"who":return this.#r(
e.from);case"resigned":return this.#r();case"request":return this.#c(e.from,e.id,e.request);case"unsubscribe":return this.#e.
get(e.from)?.observations.get(e.id)?.(),void this.#e.get(e.from)?.observations.delete(e.id)}}#s(e){this.term.over.aborted||
this.host.say(e)}#r(e){this.#s({is:this.#n?"holder":"opening",from:this.term.id,to:e})}#o(e){this.term.over.aborted||(this.#t=
[...this.#e.keys()].filter(t=>t!==this.host.id),this.#s({is:"failed",from:this.term.id,error:e}))}#c(e,t,n){let s=this.#n,
r=this.#a(e),o=this.term.id,a=f=>this.#s({is:"result",from:o,to:e,id:t,result:f});if("query"in n){let f=K=>this.#d(K,a),
w=n.query.of==="status"?f:a;return void r.observations.set(t,s.observe(n.query,w))}let{command:d,args:c}=n;d==="watch"&&
(r.watch=c),d==="setOnline"&&this.#s({is:"online",from:o,online:!!c[0]}),(d==="watch"?this.#u():s.run(d,...c)).then(a,f=>this.#s(
{is:"result",from:o,to:e,id:t,error:Fe(f)})).then(()=>d==="logout"&&this.#o(Fe(me())))}#d(e,t){let n=async()=>{e.phase===
"stopped"&&await this.#n.options.store.scan("","").catch(()=>{})};this.#i=this.#i.then(n).then(()=>t(e))}#a(e){let t=this.#e.
get(e);if(t)return t;let n={observations:new Map,watch:[[],[]]};this.#e.set(e,n);let s=()=>(this.#e.delete(e),n.observations.
forEach(r=>r()),this.#u());return this.#l(e,this.term.over,s).catch(()=>{}),n}#l(e,t,n){return navigator.locks.request(`${this.
host.name}/${e}`,{signal:t},n)}#u(){let e=t=>[...new Set([...this.#e.values()].flatMap(n=>n.watch[t]))];return this.#n.run(
"watch",e(0),e(1))}};function Fe(i){let{reason:e,message:t}=R(i,"STORE");return{reason:e,message:t}}var Bi="records",Es=0,As=i=>[i];async function Hi(i,e){let t=new Ui(i,e);return await t.open(),{async scan(n,s){if(s<n)return[];let r=IDBKeyRange.bound(
n,s),[o,a]=await t.transact("readonly",c=>[c.getAllKeys(r),c.getAll(r)]),d=a.result;return o.result.map((c,v)=>[c,d[v]])},
commit:n=>t.transact("readwrite",s=>{for(let[r,o]of n.deletes)r<=o&&s.delete(IDBKeyRange.bound(r,o));for(let[r,o]of n.puts)
s.put(o,r)}),close:()=>t.end()}}var Li=()=>new x("STORE","the browser has cleared the local store"),ao=["InvalidStateErr\
or","AbortError","UnknownError"],Ui=class{constructor(e,t){this.name=e;this.term=t}name;term;#e;#t;#n;#i;async open(){try{
if(this.#t=await this.#r(),!this.term)return;let{rivals:e}=this.term;await this.#o("readwrite",t=>{t.delete(IDBKeyRange.
lowerBound([]));for(let n of e)t.put("",As(n))})}catch(e){throw this.end(R(e,"STORE"))}}end(e=new x("STORE","the local s\
tore is closed")){return this.#e?.close(),this.#i??=e}transact(e,t){return this.#o(e,t).catch(async n=>{if(this.#i||!ao.
includes(n?.name))throw n;return await(this.#n??=this.#s().finally(()=>this.#n=void 0)),this.#o(e,t)}).catch(n=>Promise.
reject(this.#i??R(n,"STORE")))}async#s(){this.#e.close(),await this.#r()!==this.#t&&this.end(Li())}async#r(){let e=q(globalThis.
indexedDB,"IndexedDB","pass a store of your own").open(this.name,1),t=await new Promise((n,s)=>{e.onupgradeneeded=()=>{if(!this.#e)
return void e.result.createObjectStore(Bi).put(Math.random(),Es);this.end(Li()),e.transaction.abort()},e.onsuccess=()=>n(
e.result),e.onerror=()=>s(e.error?.name==="VersionError"?this.end(xt()):e.error)});t.onversionchange=({newVersion:n})=>this.
end(n===null?Li():xt());try{return(await Fi(t,"readonly",n=>n.get(Es))).result}finally{this.#e=t,this.#i&&t.close()}}async#o(e,t){
let{term:n}=this;if(this.#i||n?.over.aborted)throw this.end();if(!n)return Fi(this.#e,e,t);let s=As(n.id),r;try{let o=await Fi(
this.#e,e,a=>(e==="readonly"?r=a.count(s):(a.add("",s),a.delete(s)),t(a)));if(!r?.result)return o}catch(o){if(o.name!=="\
ConstraintError")throw o}throw n.end(),this.end()}};function Fi(i,e,t){return new Promise((n,s)=>{let r=i.transaction(Bi,
e,{durability:"strict"});r.onabort=()=>s(r.error??"the transaction was aborted");try{let o=t(r.objectStore(Bi));r.oncomplete=
()=>n(o),r.commit?.()}catch(o){s(o),r.abort()}})}async function Ki(i){q(globalThis.navigator?.locks,"navigator.locks","use Device.open"),q(globalThis.BroadcastChannel,"B\
roadcastChannel","use Device.open");let e=new Gi(i);return await e.run("stats"),new Lt(i.user,e)}var Cs=1e3,co=2,$i=6,Gi=class{constructor(e){
this.options=e;this.#t=e.name??`tidemark/${e.user}#${e.device}`,this.#n=new BroadcastChannel(this.#t);let{signal:t}=this.#i;
this.#c=new Bt(this.#t,!e.store,t,n=>this.#P(n)),this.#s=navigator.locks.request(`${this.#t}/${this.#e}`,()=>{this.#n.onmessage=
({data:s})=>this.#k(s),this.#v({is:"who",from:this.#e});let n=setInterval(()=>this.#O(),Cs);return this.#c.run().finally(
()=>clearInterval(n))}).catch(n=>this.#S(R(n,"STORE"))),this.observe({of:"status"},n=>this.#f=n)}options;#e=Me();#t;#n;#i=new AbortController;#s;#r=new Map;#o=new Map;#c;#d=0;#a;#l;#u=0;#h=!1;#p=Date.
now();#f={phase:"connecting",clusterAvailable:!1,clockOffset:0,clockError:0};#g;#m=!1;get clockOffset(){return this.#f.clockOffset}run(e,...t){
return e==="logout"&&this.#i.signal.aborted?this.#b():(e==="watch"&&(this.#g=t),e==="setOnline"&&(this.#m=!t[0]),new Promise(
(n,s)=>{this.#i.signal.throwIfAborted(),this.#y({request:{command:e,args:structuredClone(t)},resolve:n,reject:s})}))}observe(e,t){
let n=this.#y({request:{query:e},resolve:t});return this.#i.signal.aborted?this.#M(n):this.#h&&e.of==="status"&&queueMicrotask(
()=>this.#w(n,this.#f)),()=>{this.#r.delete(n),this.#a&&this.#v({is:"unsubscribe",from:this.#e,to:this.#a,id:n})}}consume(e,t){
this.#o.set(e,t),this.#l?.consume(e,t)}async close(){this.#a&&await this.run("markRead","",0).catch(()=>{}),this.#S(me()),
await this.#s}async#b(){await this.#s,await navigator.locks.request(this.#t,{ifAvailable:!0},async e=>{if(!e)throw me();
let t=await(this.options.store??Hi)(this.#t);await St(t).finally(()=>t.close?.())})}#y(e){let t=++this.#d;return this.#r.
set(t,e),this.#a&&this.#v({is:"request",from:this.#e,to:this.#a,id:t,request:e.request}),t}#v(e){this.#i.signal.aborted||
((!e.to||e.to!==this.#e&&e.to!==this.#l?.term.id)&&this.#n.postMessage(e),queueMicrotask(()=>this.#k(e)))}#k(e){if(!this.#i.
signal.aborted&&(this.#l?.hear(e),!(e.to&&e.to!==this.#e)))switch((e.is==="opening"||e.is==="holder"||e.is==="result")&&
this.#E(e.from),e.is){case"holder":return this.#T(e.from);case"result":return e.from===this.#a?this.#w(e.id,e.result,e.error):
void 0;case"online":return void(this.#m=!e.online);case"event":return this.options.onEvent?.(e.event);case"failed":return this.#S(
new x(e.error.reason,e.error.message))}}#T(e){if(e===this.#a)return;let t=!!this.#a;this.#a=e,this.#h=!1,this.#x(e,t),this.#m&&
this.#y({request:{command:"setOnline",args:[!1]},resolve(){}}),this.#g&&this.#y({request:{command:"watch",args:this.#g},
resolve(){}})}#x(e,t=!0){let n=this.#e;for(let[s,r]of this.#r)r.repeated=t,t&&"query"in r.request&&this.#v({is:"unsubscr\
ibe",from:n,to:e,id:s}),this.#v({is:"request",from:n,to:e,id:s,request:r.request})}#w(e,t,n){let s=this.#r.get(e);s&&"co\
mmand"in s.request&&this.#r.delete(e),!n||s?.repeated&&n.reason==="MESSAGE_ID_CONFLICT"?s?.resolve(t):s?.reject?.(new x(
n.reason,n.message))}#S(e){if(!this.#i.signal.aborted){this.#i.abort(e),this.#n.close();for(let t of this.#r.keys())this.#M(
t)}}#M(e){let{request:t,reject:n}=this.#r.get(e),s=this.#i.signal.reason,r={...this.#f,phase:"failed",error:Fe(s)};"quer\
y"in t&&t.query.of==="status"&&queueMicrotask(()=>this.#w(e,r)),n?.(s)}async#P(e){let{options:t}=this,n=this.#t,s=()=>t.
store?.(n)??Hi(n,e),r={id:this.#e,name:n,options:t,consumers:this.#o,openStore:s,say:this.#v.bind(this)};this.#l=new Ut(
r,e),await this.#l.run()}#O(){if(this.#i.signal.aborted)return;let e=Date.now()-this.#p>$i*Cs;if(this.#p=Date.now(),e&&this.#a&&
this.#a!==this.#l?.term.id&&this.#x(this.#a),++this.#u%co===0&&this.#v({is:"who",from:this.#e}),!(this.#u<$i)){if(!this.#h){
this.#h=!0;let t=Fe(C("the tab that holds the store does not answer"));this.#A({...this.#f,phase:"connecting",error:t})}
this.#c.takeOver(()=>this.#u>=$i).catch(()=>{})}}#E(e){this.#u=0,!(e!==this.#a||!this.#h)&&(this.#h=!1,this.#x(e))}#A(e){
for(let[t,{request:n}]of this.#r)"query"in n&&n.query.of==="status"&&queueMicrotask(()=>this.#w(t,e))}};function zi(i,e){let t=e.filter(n=>n.unread>0);return{unread:t.reduce((n,s)=>Wi(i,s,!0)?n+s.unread:n,0),dot:t.some(n=>Wi(
i,n,!1))}}function Wi(i,e,t){return t&&i.muted?!1:!!(i.timelines?.includes(e.id)||i.match?.(e)||i.children?.some(n=>Wi(n,
e,t)))}function Vi(i,e=q(globalThis.WebSocket,"WebSocket","pass one")){return kn(i,(t,n)=>{let s=new e(t.replace(/^http/,"ws")+
"/v1/connect","tidemark.v1.json"),r=[];return s.addEventListener("open",()=>{r?.forEach(o=>s.send(o)),r=void 0}),s.addEventListener(
"message",({data:o})=>{try{n.frame(JSON.parse(String(o)))}catch(a){n.closed(a)}}),s.addEventListener("error",()=>n.closed(
C("the WebSocket has failed"))),s.addEventListener("close",()=>n.closed(C("the WebSocket was closed"))),{send:o=>r?r.push(
JSON.stringify(o)):s.send(JSON.stringify(o)),close:()=>s.close()}})}async function st(i,e,t){let n=t?{Authorization:"Bearer "+t}:void 0,s=await fetch("api/"+i,e&&{method:"POST",headers:n,body:JSON.
stringify(e)});if(s.status===401)throw new ae("This device was signed out. Wipe it, and sign in again.");if(!s.ok)throw new Error(
await s.text());return s.json()}var Ds=async()=>(await st("gateways")).map(i=>i.startsWith("/")?location.origin+i:i),_s=()=>st(
"search-server"),$t=(i,e)=>st("sign-in",{user:i,device:e}),Ht=class{constructor(e){this.session=e}session;token=()=>st("\
token",{},this.session);create(e){return this.#e("conversations",e)}openGroups(){return this.#e("open-groups",{})}join(e){
return this.#e("join",{conversation:e})}leave(e){return this.#e("leave",{conversation:e})}add(e,t){return this.#e("membe\
rs",{conversation:e,members:t})}remove(e,t){return this.#e("remove",{conversation:e,user:t})}async#e(e,t){return st(e,t,
await this.token())}};var Rs=11;function lo(i,e){var t=e.attributes,n,s,r,o,a;if(!(e.nodeType===Rs||i.nodeType===Rs)){for(var d=t.length-1;d>=
0;d--)n=t[d],s=n.name,r=n.namespaceURI,o=n.value,r?(s=n.localName||s,a=i.getAttributeNS(r,s),a!==o&&(n.prefix==="xmlns"&&
(s=n.name),i.setAttributeNS(r,s,o))):(a=i.getAttribute(s),a!==o&&i.setAttribute(s,o));for(var c=i.attributes,v=c.length-
1;v>=0;v--)n=c[v],s=n.name,r=n.namespaceURI,r?(s=n.localName||s,e.hasAttributeNS(r,s)||i.removeAttributeNS(r,s)):e.hasAttribute(
s)||i.removeAttribute(s)}}var Gt,uo="http://www.w3.org/1999/xhtml",A=typeof document>"u"?void 0:document,mo=!!A&&"conten\
t"in A.createElement("template"),fo=!!A&&A.createRange&&"createContextualFragment"in A.createRange();function ho(i){var e=A.
createElement("template");return e.innerHTML=i,e.content.childNodes[0]}function po(i){Gt||(Gt=A.createRange(),Gt.selectNode(
A.body));var e=Gt.createContextualFragment(i);return e.childNodes[0]}function go(i){var e=A.createElement("body");return e.
innerHTML=i,e.childNodes[0]}function vo(i){return i=i.trim(),mo?ho(i):fo?po(i):go(i)}function Kt(i,e){var t=i.nodeName,n=e.
nodeName,s,r;return t===n?!0:(s=t.charCodeAt(0),r=n.charCodeAt(0),s<=90&&r>=97?t===n.toUpperCase():r<=90&&s>=97?n===t.toUpperCase():
!1)}function bo(i,e){return!e||e===uo?A.createElement(i):A.createElementNS(e,i)}function yo(i,e){for(var t=i.firstChild;t;){
var n=t.nextSibling;e.appendChild(t),t=n}return e}function Ji(i,e,t){i[t]!==e[t]&&(i[t]=e[t],i[t]?i.setAttribute(t,""):i.
removeAttribute(t))}var qs={OPTION:function(i,e){var t=i.parentNode;if(t){var n=t.nodeName.toUpperCase();n==="OPTGROUP"&&
(t=t.parentNode,n=t&&t.nodeName.toUpperCase()),n==="SELECT"&&!t.hasAttribute("multiple")&&(i.hasAttribute("selected")&&!e.
selected&&(i.setAttribute("selected","selected"),i.removeAttribute("selected")),t.selectedIndex=-1)}Ji(i,e,"selected")},
INPUT:function(i,e){Ji(i,e,"checked"),Ji(i,e,"disabled"),i.value!==e.value&&(i.value=e.value),e.hasAttribute("value")||i.
removeAttribute("value")},TEXTAREA:function(i,e){var t=e.value;i.value!==t&&(i.value=t);var n=i.firstChild;if(n){var s=n.
nodeValue;if(s==t||!t&&s==i.placeholder)return;n.nodeValue=t}},SELECT:function(i,e){if(!e.hasAttribute("multiple")){for(var t=-1,
n=0,s=i.firstChild,r,o;s;)if(o=s.nodeName&&s.nodeName.toUpperCase(),o==="OPTGROUP")r=s,s=r.firstChild,s||(s=r.nextSibling,
r=null);else{if(o==="OPTION"){if(s.hasAttribute("selected")){t=n;break}n++}s=s.nextSibling,!s&&r&&(s=r.nextSibling,r=null)}
i.selectedIndex=t}}},rt=1,Ns=11,js=3,Ls=8;function ce(){}function wo(i){if(i)return i.getAttribute&&i.getAttribute("id")||
i.id}function ko(i){return function(t,n,s){if(s||(s={}),typeof n=="string")if(t.nodeName==="#document"||t.nodeName==="HT\
ML"){var r=n;n=A.createElement("html"),n.innerHTML=r}else if(t.nodeName==="BODY"){var o=n;n=A.createElement("html"),n.innerHTML=
o;var a=n.querySelector("body");a&&(n=a)}else n=vo(n);else n.nodeType===Ns&&(n=n.firstElementChild);var d=s.getNodeKey||
wo,c=s.onBeforeNodeAdded||ce,v=s.onNodeAdded||ce,f=s.onBeforeElUpdated||ce,w=s.onElUpdated||ce,K=s.onBeforeNodeDiscarded||
ce,W=s.onNodeDiscarded||ce,ai=s.onBeforeElChildrenUpdated||ce,di=s.skipFromChildren||ce,ct=s.addChild||function(h,p){return h.
appendChild(p)},Be=s.childrenOnly===!0,se=Object.create(null),lt=[];function ut(h){lt.push(h)}function an(h,p){if(h.nodeType===
rt)for(var S=h.firstChild;S;){var b=void 0;p&&(b=d(S))?ut(b):(W(S),S.firstChild&&an(S,p)),S=S.nextSibling}}function mt(h,p,S){
K(h)!==!1&&(p&&p.removeChild(h),W(h),an(h,S))}function ci(h){if(h.nodeType===rt||h.nodeType===Ns)for(var p=h.firstChild;p;){
var S=d(p);S&&(se[S]=p),ci(p),p=p.nextSibling}}ci(t);function li(h){v(h);for(var p=h.firstChild;p;){var S=p.nextSibling,
b=d(p);if(b){var k=se[b];k&&Kt(p,k)?(p.parentNode.replaceChild(k,p),ft(k,p)):li(p)}else li(p);p=S}}function dr(h,p,S){for(;p;){
var b=p.nextSibling;(S=d(p))?ut(S):mt(p,h,!0),p=b}}function ft(h,p,S){var b=d(p);if(b&&delete se[b],!S){var k=f(h,p);if(k===
!1||(k instanceof HTMLElement&&(h=k,ci(h)),i(h,p),w(h),ai(h,p)===!1))return}h.nodeName!=="TEXTAREA"?cr(h,p):qs.TEXTAREA(
h,p)}function cr(h,p){var S=di(h,p),b=p.firstChild,k=h.firstChild,Se,Q,Te,pt,re;e:for(;b;){for(pt=b.nextSibling,Se=d(b);!S&&
k;){if(Te=k.nextSibling,b.isSameNode&&b.isSameNode(k)){b=pt,k=Te;continue e}Q=d(k);var gt=k.nodeType,oe=void 0;if(gt===b.
nodeType&&(gt===rt?(Se?Se!==Q&&((re=se[Se])?Te===re?oe=!1:(h.insertBefore(re,k),Q?ut(Q):mt(k,h,!0),k=re,Q=d(k)):oe=!1):Q&&
(oe=!1),oe=oe!==!1&&Kt(k,b),oe&&ft(k,b)):(gt===js||gt==Ls)&&(oe=!0,k.nodeValue!==b.nodeValue&&(k.nodeValue=b.nodeValue))),
oe){b=pt,k=Te;continue e}Q?ut(Q):mt(k,h,!0),k=Te}if(Se&&(re=se[Se])&&Kt(re,b))S||ct(h,re),ft(re,b);else{var fi=c(b);fi!==
!1&&(fi&&(b=fi),b.actualize&&(b=b.actualize(h.ownerDocument||A)),ct(h,b),li(b))}b=pt,k=Te}dr(h,k,Q);var cn=qs[h.nodeName];
cn&&cn(h,p)}var O=t,ht=O.nodeType,dn=n.nodeType;if(!Be){if(ht===rt)dn===rt?Kt(t,n)||(W(t),O=yo(t,bo(n.nodeName,n.namespaceURI))):
O=n;else if(ht===js||ht===Ls){if(dn===ht)return O.nodeValue!==n.nodeValue&&(O.nodeValue=n.nodeValue),O;O=n}}if(O===n)W(t);else{
if(n.isSameNode&&n.isSameNode(O))return;if(ft(O,n,Be),lt)for(var ui=0,lr=lt.length;ui<lr;ui++){var mi=se[lt[ui]];mi&&mt(
mi,mi.parentNode,!1)}}return!Be&&O!==t&&t.parentNode&&(O.actualize&&(O=O.actualize(t.ownerDocument||A)),t.parentNode.replaceChild(
O,t)),O}}var xo=ko(lo),Fs=xo;function u(i,e={},...t){let n=document.createElement(i);for(let[s,r]of Object.entries(e))r!==!1&&r!==void 0&&n.setAttribute(
s,String(r));return n.append(...t.filter(s=>!!s)),n}var le=i=>Object.keys(i).filter(e=>i[e]).join(" "),m=(i,e)=>i.querySelector(
e),Wt=i=>document.importNode(m(document,"#"+i).content.firstElementChild,!0);function ue(i,e){Fs(i,u(i.localName,{},...e),
{childrenOnly:!0,getNodeKey:t=>t instanceof HTMLElement?t.dataset.key:void 0,onBeforeElUpdated(t,n){return n.toggleAttribute(
"open",t.hasAttribute("open")),!t.isEqualNode(n)}})}function F(i,e){i.textContent!==e&&(i.textContent=e)}function ke(i,e){
i.addEventListener("click",t=>{let n=t.target.closest("button");n&&e(n.dataset)})}async function ot(i,e){let t=i.querySelectorAll(
"button");t.forEach(n=>n.disabled=!0);try{await e(),m(i,".error").textContent=""}catch(n){m(i,".error").textContent=n.message}
t.forEach(n=>n.disabled=!1)}function zt(i,e){i.onsubmit=t=>{t.preventDefault(),ot(i,()=>e(n=>String(new FormData(i).get(
n)??"").trim()))}}function Vt(i,e){return e.dataset.colour=String([...i].reduce((t,n)=>(t*31+n.codePointAt(0))%1009,0)%6),
e}var Jt="service:chat",P=i=>he(i).replace(/^user:/,"");var at=50,Qt=class{constructor(e,t){this.account=e;this.timeline=t}account;timeline;window;members=[];count=0;#e;#t=0;get id(){
return this.timeline.id}get isGroup(){return!!this.timeline.attributes?.title}get partner(){return this.timeline.attributes?.
between?.split(" ").find(e=>e!==this.account.principal)}get title(){return this.timeline.attributes?.title??P(this.partner)}get moderates(){
return this.timeline.role==="moderator"}get others(){return this.partner?[P(this.partner)]:this.members.filter(e=>e.principal!==
this.account.principal).map(e=>e.name)}show(e){e<=this.count||(this.count=e,this.#e?.(),this.#e=this.account.device.window(
this.id,0,e,t=>{this.window=t,this.account.changed()}))}async readMembers(){let e=++this.#t,t={list_participants:{timeline:this.
id,page_size:1e3}},n=await this.account.device.call(t).catch(()=>{});!n?.list_participants||e!==this.#t||(this.members=(n.
list_participants.participants??[]).map(({user:s,role:r})=>({principal:s,name:P(s),moderator:r==="PARTICIPANT_ROLE_MODER\
ATOR"})),this.account.changed())}close(){this.#e?.(),this.window=void 0,this.count=0}};var Bs=2e3,Yt=class{constructor(e,t,n){this.principal=e;this.device=t;this.changed=n}principal;device;changed;online=new Map;typing=new Map;#e=new Map;#t="";#n="";#i=-1/0;async watch(e,t){
let n=JSON.stringify([e,t]);n!==this.#n&&(this.#n=n,t!==this.#t&&(this.#t=t,this.#e.clear(),this.typing.clear()),await this.
device.watch(e,t?[t]:[]),await this.readCursors())}async readCursors(){if(!this.#t)return;let e={list_cursors:{timeline:this.#t,
page_size:1e3}};(await this.device.call(e).catch(()=>{}))?.list_cursors?.cursors?.forEach(n=>this.#s(n)),this.changed()}take({
presence:e,receipt:t,signal:n}){if(e&&this.online.set(P(e.user),!!e.devices),t&&this.#s(t),n?.type==="typing"&&n.timelines?.
includes(this.#t)&&n.sender!==this.principal){let r=P(n.sender);clearTimeout(this.typing.get(r)),this.typing.set(r,setTimeout(
()=>this.stopTyping(r),2*Bs))}this.changed()}stopTyping(e){clearTimeout(this.typing.get(e)),this.typing.delete(e)&&this.
changed()}signalTyping(){if(performance.now()-this.#i<Bs)return;this.#i=performance.now();let e={timelines:[this.#t],sender:this.
principal,type:"typing"};this.device.call({signal:e}).catch(()=>{})}reached(e,t,n){return e.filter(s=>(this.#e.get(s)?.[t]??
0)>=n)}#s(e){if(e.timeline!==this.#t)return;let t=P(e.reader),{delivered:n=0,read:s=0}=this.#e.get(t)??{};this.#e.set(t,
{delivered:Math.max(n,Number(e.delivered_seq_id??0)),read:Math.max(s,he(e.reader)===e.reader?Number(e.read_seq_id??0):0)})}};var Xt=class{constructor(e,t,n,s){this.principal=e;this.device=t;this.backend=n;this.changed=s;this.user=P(e),this.live=
new Yt(e,t,s),t.status(r=>{let o=r.phase==="online"&&this.status?.phase!=="online";this.status=r,r.phase==="online"?this.
live.readCursors():this.live.online.clear(),(o||this.current?.members.length===0)&&this.current?.readMembers(),s()}),t.outbox(
r=>{this.outbox=r,s()}),t.timelines(r=>this.#s(r.filter(o=>o.id.startsWith("conv/")))),t.follow(t.settings,T.Followed),t.
window(t.settings,0,1e3,({messages:r,pending:o})=>{let a=[...r,...o.filter(d=>!d.reason)];this.#t=new Map(a.map(d=>[d.type,
H(d)])),s()})}principal;device;backend;changed;user;live;status;outbox=[];openId="";#e=new Map;#t=new Map;#n=new Set;get conversations(){
return[...this.#e.values()].filter(e=>e.title)}get current(){let e=this.#e.get(this.openId);return e?.title?e:void 0}open(e){
let t=this.#e.get(this.openId);t&&t.id!==e&&(t.close(),this.device.follow(t.id,T.Background)),this.openId=e,this.#i(),this.
changed()}async leave(e){this.#n.add(e);try{await this.backend.leave(e)}catch(t){throw this.#n.delete(e),t}}forget(e){return e===
this.openId&&(this.openId=""),this.device.forget(e)}watch(){let e=this.current?.timeline.left?void 0:this.current,t=e?.members.
map(s=>s.principal)??[],n=new Set([...t,...this.conversations.flatMap(s=>s.partner??[])]);n.delete(this.principal),this.
live.watch([...n].slice(0,1024).sort(),e?.id??"")}isMuted(e){return this.#t.get("mute/"+e)==="true"}toggleMute(e){return this.
device.set("mute/"+e,String(!this.isMuted(e)))}take(e){e.kind==="news"&&this.live.take(e.frame),!(e.kind!=="arrived"||e.
timeline!==this.openId)&&(this.live.stopTyping(P(e.new.sender)),e.new.sender===Jt&&this.current?.readMembers())}#i(){let e=this.
current;!e||e.count>0||(this.device.follow(e.id,T.OnScreen),e.show(at),e.readMembers())}#s(e){let t=this.#e;this.#e=new Map;
for(let n of e){if(n.left&&this.#n.delete(n.id)){this.forget(n.id);continue}let s=t.get(n.id)??new Qt(this,n);s.timeline=
n,this.#e.set(n.id,s),t.delete(n.id)}t.forEach(n=>n.close()),this.#i(),this.changed()}};function Us(i,e){let t=document.body.appendChild(Wt(i)),n=m(t,"form");return zt(n,s=>e(s).then(()=>t.close())),m(t,".dis\
miss").onclick=()=>t.close(),t.onclose=()=>t.remove(),t.showModal(),{form:n,run:s=>ot(n,()=>s().then(()=>t.close()))}}var Hs=i=>i.
split(/[\s,]+/).filter(Boolean);async function $s({backend:i,conversations:e},t){let{form:n,run:s}=Us("create",d=>i.create(
{title:d("title"),members:Hs(d("members")),open:!!d("open"),hide_history:!!d("hide")}).then(t));ke(n,({join:d})=>d&&s(()=>i.
join(d).then(t)));let r=new Set(e.filter(d=>!d.timeline.left).map(d=>d.id)),a=(await i.openGroups().catch(()=>[])).filter(
({id:d})=>!r.has(d)).map(({id:d,title:c})=>u("li",{},u("span",{},c),u("button",{type:"button",class:"plain","data-join":d,
"aria-label":"Join "+c},"Join")));ue(m(n,".people"),a),m(n,".directory").hidden=a.length===0}async function Gs(i){let{account:e,
id:t}=i,{form:n,run:s}=Us("members",o=>e.backend.add(t,Hs(o("members"))));m(n,".leave").onclick=()=>s(()=>e.leave(t)),ke(
n,({remove:o})=>o&&s(()=>e.backend.remove(t,o)));let r=()=>ue(m(n,".people"),i.members.map(o=>So(i,o)));r(),await i.readMembers(),
r()}function So({account:i,moderates:e},{name:t,moderator:n}){let s=t===i.user,r=s||i.live.online.get(t),o=[s&&"you",n&&
"moderator",r&&!s&&"online"].filter(Boolean).join(", "),a={type:"button",class:"plain danger","data-remove":t,"aria-labe\
l":"Remove "+t};return u("li",{class:le({online:r}),"data-key":t},u("span",{},t,o&&u("small",{}," "+o)),e&&!s&&u("button",
a,"Remove"))}var Ws="chat.devices",Ks=["laptop","phone","tablet"],zs=()=>{},xe=()=>JSON.parse(localStorage.getItem(Ws)??"[]");function Vs(i){
addEventListener("storage",zs=i),i()}function Qi(i){localStorage.setItem(Ws,JSON.stringify(i)),zs()}var Js=()=>`${Ks[xe().
length%Ks.length]}-${crypto.randomUUID().slice(0,8)}`;function Zt(i){let e=xe(),t=e.findIndex(n=>n.device===i.device);Qi(
t<0?[...e,i]:e.with(t,i))}var Qs=i=>Qi(xe().filter(e=>e.device!==i)),Ys=(i,e)=>Qi(xe().map(t=>t.device===i?{...t,cut:e}:
t)),Yi=i=>xe().some(e=>e.device===i&&e.cut);var Xi=new Map([["\u{1F44D}","Like"],["\u2764\uFE0F","Love"],["\u{1F602}","Laugh"]]);function Xs(i,e,t){return{type:"rea\
ction",payload:e,attributes:{target:String(i),on:String(t)},silent:!0}}function Zs(i,e,t){let n=H(t);if(!Xi.has(n))return;
let s=i.get(n)??new Set;t.attributes?.on==="true"?s.add(e):s.delete(e),s.size>0?i.set(n,s):i.delete(n)}var er={recalled:!0,text:"Message removed",replyTo:0},dt=({type:i})=>i!=="reaction"&&i!=="about";function ei(i){return{id:i.
message_id,seq:g(i),sender:P(i.sender),text:H(i),reactions:new Map,time:new Date(i.client_time??i.server_time),replyTo:Number(
i.attributes?.reply_to)||0,edited:!!i.revision,notice:i.sender===Jt,...i.revision?.redacted&&er}}function Zi(i,e){return{
id:i.id,seq:0,sender:e,text:H(i),reactions:new Map,time:new Date(i.clientTime),replyTo:Number(i.attributes.reply_to)||0,
pending:i}}function tr(i,e){let t=i?.messages??[],n=t.filter(dt).map(ei),s=new Map(n.map(o=>[o.seq,o])),r=(o,a)=>{let d=a.
type==="reaction"&&s.get(Number(a.attributes?.target));d&&Zs(d.reactions,o,a)};t.forEach(o=>r(P(o.sender),o));for(let o of i?.
pending??[]){if(o.kind==="append"){dt(o)?n.push(Zi(o,e)):o.reason?Object.assign(s.get(Number(o.attributes.target))??{},{
pending:o}):r(e,o);continue}let a=o.kind==="recall"?er:{text:H(o),edited:!0},d=s.get(o.target);d&&Object.assign(d,{pending:o},
!o.reason&&a)}return n}var en=i=>new Intl.DateTimeFormat(void 0,i).format,ir=i=>i.toDateString()===new Date().toDateString(),
To=en({dateStyle:"long"}),Mo=en({dateStyle:"medium"}),tn=en({timeStyle:"short"}),nn=i=>ir(i)?"Today":To(i),nr=i=>ir(i)?tn(
i):Mo(i);var sr=await _s(),Po=200,ti=class{constructor(e){this.account=e}account;#e="";#t;#n;get answered(){return!!this.#t}ask(e,t){
let n=JSON.stringify([e,[...t].sort()]);if(!sr||n===this.#e)return;this.#n?.abort(),[this.#e,this.#t,this.#n]=[n,void 0,
new AbortController];let{signal:s}=this.#n;e&&setTimeout(async()=>{let r=await this.#i(e,t,s).catch(()=>{});!r||s.aborted||
(this.#t=r,this.account.changed())},Po)}hits(e){return(this.#t??[]).filter(t=>t.timeline===e).map(t=>({seq:Number(t.seq_id),
sender:P(t.sender),time:new Date(t.server_time),excerpt:(t.snippet??[]).map(({text:n,match:s})=>s?u("mark",{},n):n)}))}async#i(e,t,n){
n.throwIfAborted();let{backend:s,principal:r,user:o}=this.account,a=await s.token(),d=r===o?t.map(c=>({timeline:c})):[{prefix:"\
conv/"}];return(await Promise.all(d.map(c=>Oo({query:e,...c},a,n)))).flat()}};async function Oo(i,e,t){let n=await fetch(
sr+"/tidemark.v1.SearchService/Search",{method:"POST",headers:{"Content-Type":"application/json",Authorization:"Bearer "+
e},signal:t,body:JSON.stringify({...i,type:"text",page_size:50})});if(!n.ok)throw new Error(await n.text());return(await n.
json()).hits??[]}var sn={All:()=>!0,Groups:i=>i.isGroup,People:i=>!i.isGroup},rn=50,ii=class{constructor(e,t,n){this.root=e;this.account=
t;this.#e=m(e,".search"),this.#t=new ti(t),this.#e.oninput=t.changed,ke(e,({folder:s,conversation:r,seq:o})=>{r&&n(r,Number(
o??0)),this.#n=s??this.#n,t.changed()})}root;account;#e;#t;#n="All";#i=0;focus(e){(this.root.querySelector(`[data-conver\
sation="${CSS.escape(e)}"]`)??this.#e).focus()}async render(){let e=++this.#i;ue(m(this.root,".folders"),Object.keys(sn).
map(a=>this.#r(a)));let t=this.#e.value.trim(),n=this.account.conversations.filter(sn[this.#n]);this.#t.ask(this.account.
status?.phase==="online"?t:"",n.map(a=>a.id));let s=t?await this.#a(n,t):n.map(a=>this.#c(a));if(e!==this.#i)return;ue(m(
this.root,".list"),s.slice(0,t?rn:void 0));let r=this.#t.answered?"here and on the server":"on this device",o=`${s.length}\
 found ${r}${s.length>rn?`, ${rn} shown`:""}`;F(m(this.root,".note"),t?o:s.length?"":"No conversations yet")}#s(e){let t=e.
map(n=>({timelines:[n.id],muted:this.account.isMuted(n.id)}));return Eo(zi({children:t},e.map(n=>n.timeline)))}#r(e){let t={
"data-folder":e,"aria-pressed":String(e===this.#n)};return u("button",t,e,this.#s(this.account.conversations.filter(sn[e])))}#o(e){
let{outbox:t,user:n}=this.account,s=t.findLast(o=>o.timeline===e.id&&o.kind==="append"&&dt(o)),{newest:r}=e.timeline;return s?
Zi(s,n):r&&dt(r)?ei(r):void 0}#c(e){let t=this.#o(e),n=t?.sender===this.account.user?"You: ":e.isGroup?`${t?.sender}: `:
"",s=e.timeline.left?"You are no longer a member":t?n+t.text:"No messages yet",r=e.id===this.account.openId&&"true";return u(
"li",{"data-key":e.id},u("button",{class:"row","data-conversation":e.id,"aria-current":r},...this.#d(e,t),u("span",{class:"\
preview"},s),this.#s([e])))}#d(e,t){let n=!e.isGroup&&this.account.live.online.get(e.title),s=u("span",{class:le({avatar:!0,
group:e.isGroup,online:n}),"aria-hidden":"true"},[...e.title][0].toUpperCase());return[Vt(e.title,s),u("strong",{},e.title),
n&&u("span",{class:"unseen"},"online"),t&&u("time",{},nr(t.time))]}async#a(e,t){let n=new RegExp(t.replace(/[\\^$.*+?()[\]{}|]/g,
"\\$&"),"iu");return(await Promise.all(e.map(async r=>{let o=(await this.account.device.messages(r.id)).filter(c=>c.type===
"text").map(ei),a=o.filter(c=>!c.recalled&&n.test(c.text)),d=new Set([...a,...o.filter(c=>c.recalled)].map(c=>c.seq));return[
...a.map(c=>({c:r,...c,excerpt:Ao(c.text,n)})),...this.#t.hits(r.id).filter(c=>!d.has(c.seq)).map(c=>({c:r,...c}))]}))).
flat().sort((r,o)=>+o.time-+r.time).map(r=>u("li",{"data-key":`${r.c.id} ${r.seq}`},u("button",{class:"row found","data-\
conversation":r.c.id,"data-seq":r.seq},...this.#d(r.c,r),u("span",{class:"preview"},`${r.sender}: `,...r.excerpt))))}};function Eo({
unread:i,dot:e}){return e&&u("span",{class:le({badge:!0,dot:!i})},i>0&&String(i),u("span",{class:"unseen"},i?" unread":"\
unread, muted"))}function Ao(i,e){let{index:n,0:s}=e.exec(i),r=n+s.length;return[n>30&&"\u2026",i.slice(Math.max(0,n-30),
n),u("mark",{},s),i.slice(r,r+30),i.length>r+30&&"\u2026"]}var ni=class{constructor(e,t){this.account=t;let n=m(e,".composer");this.#e=m(n,"textarea"),this.#t=m(e,".context"),m(this.#t,
"button").onclick=()=>this.#r(),n.onsubmit=s=>{s.preventDefault(),this.#o()},this.#e.oninput=()=>{this.#n.set(t.openId,{
...this.#i,text:this.#e.value}),t.live.signalTyping()},this.#e.onkeydown=s=>{s.key==="Escape"&&this.#r(),!(s.key!=="Ente\
r"||s.shiftKey||s.isComposing)&&(s.preventDefault(),n.requestSubmit())}}account;#e;#t;#n=new Map;get#i(){return this.#n.
get(this.account.openId)??{text:""}}reply(e){this.#s({text:this.#i.about?.edit?"":this.#i.text,about:{line:e,edit:!1}})}edit(e){
this.#s({text:e.text,about:{line:e,edit:!0}})}focus(){this.#e.focus()}render(){let{text:e,about:t}=this.#i;this.#e.value!==
e&&(this.#e.value=e),this.#t.hidden=!t,m(this.#t,"p").textContent=t?`${t.edit?"Editing":"Replying to "+t.line.sender}: ${t.
line.text}`:""}#s(e){this.#n.set(this.account.openId,e),this.render(),this.focus()}#r(){this.#s({text:this.#i.about?.edit?
"":this.#i.text})}async#o(){let{device:e,openId:t}=this.account,n=this.#i,{about:s}=n,r=n.text.trim();if(!r)return;let o=s?.
edit?s.line.replyTo:s?.line.seq,a={type:"text",payload:r,attributes:o?{reply_to:String(o)}:void 0};this.#s({text:""});try{
await(s?.edit?e.edit(t,s.line.seq,a):e.send(t,a))}catch{this.#n.set(t,n),this.render()}}};var Co=/\b(https?:\/\/[^\s<>"\p{C}]+)/iu;function rr(i){return i.split(Co).flatMap((e,t)=>{if(t%2===0)return[e];let n=Do(
e),s=URL.canParse(n)?new URL(n):void 0;return!s||s.username||s.password?[e]:[u("a",{href:s.href,target:"_blank",rel:"noo\
pener noreferrer"},n),e.slice(n.length)]})}function Do(i){let e=i.split(")").length-i.split("(").length,t=i.length;for(;"\
.,;:!?'".includes(i[t-1])||i[t-1]===")"&&e-- >0;)t--;return i.slice(0,t)}var _o={queued:"Waiting to be sent",sending:"Sending\u2026",sent:"Sent",unknown:"May have arrived; it will not arrive tw\
ice",rejected:"Not sent"};function or(i,e,t){let n=s=>s.sender===i.account.user;return e.flatMap((s,r)=>{let[o,a]=[e[r-1],
e[r+1]],d=nn(s.time),c=!o||nn(o.time)!==d,v=c&&u("li",{class:"day"},d);if(s.notice)return[v,u("li",{class:"notice","data\
-key":s.id},s.text)];let f=c||o.sender!==s.sender,{pending:w,recalled:K}=s,W=n(s),ai=!a||!n(a)||!a.seq,di=w?.state==="qu\
eued"||w?.state==="unknown",ct=le({message:!0,own:W,first:f,recalled:K,waiting:di,failed:w?.reason}),Be=u("strong",{class:le(
{sender:!0,unseen:W||!f||!i.isGroup})},s.sender);return[v,u("li",{class:ct,"data-key":s.id,"data-seq":s.seq,tabindex:-1},
u("div",{class:"bubble"},Vt(s.sender,Be),s.replyTo>0&&Io(e.find(se=>se.seq===s.replyTo)),u("span",{class:"text"},...rr(s.
text)),u("time",{},s.edited&&!K&&"edited \xB7 ",tn(s.time)),s.seq>0&&!K&&!i.timeline.left&&Ro(i,s,s.id===t)),!K&&s.reactions.
size>0&&qo(i,s,s.id===t),w?No(w):W&&ai&&!i.timeline.left&&jo(i,s.seq))]})}function Io(i){return u("span",{class:"quote"},
u("span",{class:"unseen"},"In reply to "),i?`${i.sender}: ${i.text}`:"an earlier message")}function Ro(i,e,t){let n=e.sender===
i.account.user,s={"data-id":e.id,tabindex:!t&&-1},r=a=>u("button",{...s,"data-do":a},a),o=[...Xi].map(([a,d])=>u("button",
{...s,class:"emoji","data-do":"React","data-emoji":a,"aria-label":d},a));return u("div",{class:"actions"},r("Reply"),n&&
r("Edit"),n?r("Recall"):i.moderates&&r("Remove"),...o)}function qo(i,e,t){return u("div",{class:"reactions"},...[...e.reactions].
map(([n,s])=>u("button",{"data-do":"React","data-id":e.id,"data-emoji":n,title:[...s].join(", "),"aria-pressed":String(s.
has(i.account.user)),tabindex:!t&&-1,disabled:!!i.timeline.left&&""},`${n} ${s.size}`)))}function No({id:i,state:e,reason:t,
detail:n}){let s=o=>!!t&&u("button",{"data-do":o,"data-id":i},o),r=t==="REFUSED"&&n?`: ${n}`:t&&` (${t})`;return u("p",{
class:"state"},_o[e],r,s("Retry"),s("Discard"))}function jo(i,e){let t=i.account.live.reached(i.others,"read",e),n=i.account.
live.reached(i.others,"delivered",e);if(!i.isGroup||!t.length)return u("p",{class:"state"},t.length?"Read":n.length?"Del\
ivered":"Sent");let s=u("summary",{},`Read by ${t.length} of ${i.others.length}`);return u("details",{class:"receipt"},s,
t.join(", "))}var Lo=40,si=class{constructor(e,t){this.root=e;this.account=t;this.#e=new ni(e,t),this.#t=m(e,".scroll"),this.#n=m(e,".\
messages"),m(e,".mute").onclick=()=>t.toggleMute(t.openId),m(e,".forget").onclick=()=>t.forget(t.openId),m(e,".older").onclick=
()=>t.current?.show(t.current.count+at),m(e,".composer").addEventListener("submit",()=>this.#t.scrollTop=0),ke(this.#n,n=>this.#a(
n.do,n.id,n.emoji)),this.#t.onscroll=()=>this.#c(),this.#t.onkeydown=n=>this.#d(n),this.#t.addEventListener("focusin",t.
changed),this.#t.addEventListener("focusout",t.changed)}root;account;#e;#t;#n;#i=[];#s;open(e,t){this.account.open(e);let n=this.
account.current;t&&n?.show(n.timeline.complete-t+at/2),this.#s=t,this.#t.scrollTop=0,this.#e.render()}render(e){let{account:t,
root:n}=this;F(m(n,"h3"),e.title),F(m(n,".presence"),Fo(e)),m(n,".mute").ariaPressed=String(t.isMuted(e.id));let s=!!e.timeline.
left;m(n,".members").hidden=!e.isGroup||s,m(n,".mute").hidden=s,m(n,".composer").hidden=s,m(n,".gone").hidden=!s,F(m(n,"\
.gone p"),s?"You were removed from this group, or left it on another device.":""),m(n,".older").hidden=!e.window?.older;
let r=[...t.live.typing.keys()],o=r.length?`${r.join(", ")} ${r.length>1?"are":"is"} typing\u2026`:"";F(m(n,".typing"),o),
this.#i=tr(e.window,t.user),ue(this.#n,or(e,this.#i,this.#r()?.dataset.key)),this.#e.render(),this.#o(),this.#c()}#r(){return this.#n.
querySelector(".message:focus-within")}#o(){if(this.#s===void 0)return;let e=matchMedia("(pointer: coarse)").matches?this.#t:
this.#e,t=this.#s?this.#n.querySelector(`[data-seq="${this.#s}"]`):e;t?.focus(),t&&(this.#s=void 0)}#c(){let e=this.account.
current?.window?.timeline;!e||e.left||e.read<e.complete&&!document.hidden&&this.#t.scrollTop>-Lo&&this.account.device.markRead(
e.id,e.complete)}#d(e){let t={ArrowUp:-1,ArrowDown:1}[e.key];if(!t)return;e.preventDefault();let n=[...this.#n.querySelectorAll(
".message")],s=this.#r();(s?n[n.indexOf(s)+t]:n.at(-1))?.focus()}#a(e,t,n){let{device:s,openId:r,user:o}=this.account,a=this.#i.
find(d=>d.id===t);switch(this.#e.focus(),e){case"Reply":return this.#e.reply(a);case"Edit":return this.#e.edit(a);case"R\
ecall":case"Remove":return s.recall(r,a.seq);case"React":return s.send(r,Xs(a.seq,n,!a.reactions.get(n)?.has(o)));case"R\
etry":return s.retry(r,t);case"Discard":return s.discard(r,t)}}};function Fo({account:i,others:e,members:t,isGroup:n,timeline:s}){
if(s.left||n&&t.length===0)return"";let r=e.some(d=>i.live.online.has(d)),o=e.filter(d=>i.live.online.get(d)).length,a=t.
length===1?"1 member":`${t.length} members`;return n?r?`${a}, ${o+1} online`:a:r?o?"online":"offline":""}var Bo={connecting:"Connecting",online:"Online",offline:"Offline",stopped:"Stopped",failed:"Failed"},ri=class{constructor(e,t){
this.seat=e;let n=`${e.user}\u2019s ${e.device.split("-")[0]}`;this.element.ariaLabel=this.#i("h2").textContent=n;let s=this.#i(
".network");s.onchange=()=>Ys(e.device,!s.checked),this.#i(".sign-out").onclick=()=>this.#c(),this.#s(Vi(t)).catch(r=>F(
this.#i(".trouble"),r.message))}seat;element=Wt("device");#e;#t=!1;#n=0;followSwitch(){let e=Yi(this.seat.device);this.#i(
".network").checked=!e,!(!this.#e||e===this.#t)&&(this.#t=e,F(this.#i(".trouble"),""),this.#e.account.device.setOnline(!e))}changed=()=>{
this.#n||=requestAnimationFrame(()=>{this.#n=0,this.#o()})};close(){this.element.remove(),sessionStorage.removeItem(this.
seat.device),this.#e?.account.device.close()}#i(e){return m(this.element,e)}async#s(e){let{user:t,device:n}=this.seat;this.
seat.credentials||(this.seat.credentials=await $t(t,n),Zt(this.seat));let{principal:s,session:r}=this.seat.credentials,o=new Ht(
r),a=await Ki({user:s,device:n,token:o.token,appVersion:"chat",maxBehind:1e3,withoutPushes:!0,dial:f=>Yi(n)?{send(){},close(){}}:
e(f),onEvent:f=>this.#r(f)}),d=new Xt(s,a,o,this.changed),c=new si(this.#i(".thread"),d),v=new ii(this.#i(".side"),d,(f,w)=>c.
open(f,w));this.#e={account:d,sidebar:v,thread:c},this.#i(".new").onclick=()=>$s(d,f=>c.open(f,0)),this.#i(".members").onclick=
()=>Gs(d.current),this.#i(".back").onclick=()=>{let f=d.openId;d.open(""),this.#o(),v.focus(f)},d.open(sessionStorage.getItem(
n)??""),this.followSwitch()}#r(e){let t=this.#e?.account;if(t?.take(e),e.kind==="history_changed"&&F(this.#i(".trouble"),
"The cluster was restored or replaced. This device now follows its history."),e.kind!=="arrived"||e.timeline!==t?.openId||
e.new.type!=="text")return;let[n,s]=[this.#i(".announcer"),P(e.new.sender)];s!==t.user&&n.append(u("span",{},`${s}: ${H(
e.new)} `)),n.childElementCount>10&&n.firstElementChild.remove()}#o(){if(!this.#e||!this.element.isConnected)return;let{
account:e,sidebar:t,thread:n}=this.#e,{status:s,outbox:r,current:o}=e,a=s?.phase??"connecting";this.element.dataset.phase=
a;let d=a!=="online"&&r.length?` \xB7 ${r.length} to send`:"",c=a==="online"&&!s?.clusterAvailable;if(F(this.#i(".phase"),
c?"Waiting for the cluster":Bo[a]+d),(a==="failed"||a==="stopped")&&F(this.#i(".trouble"),s?.error?.message??""),a!=="fa\
iled"){for(let v of[".new",".members"])this.#i(v).disabled=this.#t;this.element.classList.toggle("open",!!o),sessionStorage.
setItem(this.seat.device,e.openId),e.watch(),t.render(),o&&n.render(o)}}async#c(){let e=this.#e?.account,t=e?.outbox.length;
if(t&&!confirm(`Sign out, and lose what this device has not sent (${t})?`))return;let{user:n,device:s,credentials:r}=this.
seat;await e?.device.logout().catch(()=>{}),indexedDB.deleteDatabase(`tidemark/${r?.principal??n}#${s}`),Qs(s)}};var Uo=await Ds(),ne=new Map,B=m(document,"#sign-in"),on=m(document,"#add");function oi(i){B.hidden=!i&&ne.size>0,on.hidden=
!B.hidden,m(B,"#three").hidden=ne.size>0,m(B,"#cancel").hidden=ne.size===0,B.hidden||m(B,"input").focus()}async function ar(...i){
for(let e of i){let t=Js();Zt({user:e,device:t,credentials:await $t(e,t)})}B.reset(),oi(!1)}on.onclick=()=>oi(!0);m(B,"#\
cancel").onclick=()=>{oi(!1),on.focus()};m(B,"#three").onclick=()=>ot(B,()=>ar("histo","ronin","sydney"));zt(B,async i=>{
await ar(i("user")),m(B.previousElementSibling,".network").focus()});Vs(()=>{let i=xe();for(let[e,t]of ne)i.some(n=>n.device===
e)||(t.close(),ne.delete(e));for(let e of i){if(!ne.has(e.device)){let t=new ri(e,Uo);ne.set(e.device,t),B.before(t.element)}
ne.get(e.device).followSwitch()}oi(!1)});document.addEventListener("visibilitychange",()=>ne.forEach(i=>i.changed()));
/*! The bundle includes morphdom: Copyright (c) Patrick Steele-Idem, MIT license. */
